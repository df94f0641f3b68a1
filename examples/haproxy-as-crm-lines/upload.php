<?php
// /var/www/html/upload.php on the dynamic server: stores an uploaded image and prints its URL.
$picture = $_FILES['picture'] ?? null;
if (!$picture) {
  echo '<form method="post" enctype="multipart/form-data"><input type="file" name="picture"><button>Upload</button></form>', "\n";
  exit;
}
$place = '/images/' . basename($picture['name']);
if (!preg_match('/\.(gif|jpe?g|png)$/', $place) || !move_uploaded_file($picture['tmp_name'], __DIR__ . $place)) {
  http_response_code(400);
  exit("no picture\n");
}
echo "$place\n";
