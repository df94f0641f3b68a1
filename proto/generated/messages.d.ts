import * as $protobuf from "protobufjs";
import Long = require("long");

export namespace quorate {

    interface IRequest extends quorate.Request.$Properties {
    }

    class Request {
        constructor(properties?: quorate.Request.$Properties);
        $unknowns?: Uint8Array[];
        getState?: (quorate.GetState.$Properties|null);
        getHistory?: (quorate.GetHistory.$Properties|null);
        replaceConfiguration?: (quorate.ReplaceConfiguration.$Properties|null);
        edit?: (quorate.EditRequest.$Properties|null);
        move?: (quorate.MoveRequest.$Properties|null);
        restart?: (quorate.RestartRequest.$Properties|null);
        cleanup?: (quorate.CleanupRequest.$Properties|null);
        refresh?: (quorate.CleanupRequest.$Properties|null);
        fence?: (quorate.FenceRequest.$Properties|null);
        confirmFenced?: (quorate.ConfirmFenced.$Properties|null);
        setStatusAttributes?: (quorate.AttributesRequest.$Properties|null);
        changeMembership?: (quorate.ChangeMembership.$Properties|null);
        cancelWaitForAll?: (quorate.CancelWaitForAll.$Properties|null);
        confirmConfiguration?: (quorate.ConfirmConfiguration.$Properties|null);
        getJournal?: (quorate.GetJournal.$Properties|null);
        queryDevice?: (quorate.QueryDevice.$Properties|null);
        changeSecret?: (quorate.ChangeSecret.$Properties|null);
        forceOperation?: (quorate.ForceOperation.$Properties|null);
        fail?: (quorate.FailRequest.$Properties|null);
        clearFencingHistory?: (quorate.ClearFencingHistory.$Properties|null);
        changeCredentials?: (quorate.ChangeCredentials.$Properties|null);
        getJoinTokens?: (quorate.GetJoinTokens.$Properties|null);
        checkReadiness?: (quorate.CheckReadiness.$Properties|null);
        checkResource?: (quorate.CheckResource.$Properties|null);
        reload?: (quorate.ReloadRequest.$Properties|null);
        rollOutFiles?: (quorate.RollOutFiles.$Properties|null);
        unregisterFiles?: (quorate.UnregisterFiles.$Properties|null);
        getFile?: (quorate.GetFile.$Properties|null);
        restoreBackup?: (quorate.RestoreBackup.$Properties|null);
        changeTicket?: (quorate.ChangeTicket.$Properties|null);
        switchTicket?: (quorate.SwitchTicket.$Properties|null);
        attempt?: (quorate.RequestAttempt.$Properties|null);
        kind?: ("getState"|"getHistory"|"replaceConfiguration"|"edit"|"move"|"restart"|"cleanup"|"refresh"|"fence"|"confirmFenced"|"setStatusAttributes"|"changeMembership"|"cancelWaitForAll"|"confirmConfiguration"|"getJournal"|"queryDevice"|"changeSecret"|"forceOperation"|"fail"|"clearFencingHistory"|"changeCredentials"|"getJoinTokens"|"checkReadiness"|"checkResource"|"reload"|"rollOutFiles"|"unregisterFiles"|"getFile"|"restoreBackup"|"changeTicket"|"switchTicket");
        static encode(message: quorate.Request.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Request & quorate.Request.$Shape;
    }

    namespace Request {
        interface $Properties {
            getState?: (quorate.GetState.$Properties|null);
            getHistory?: (quorate.GetHistory.$Properties|null);
            replaceConfiguration?: (quorate.ReplaceConfiguration.$Properties|null);
            edit?: (quorate.EditRequest.$Properties|null);
            move?: (quorate.MoveRequest.$Properties|null);
            restart?: (quorate.RestartRequest.$Properties|null);
            cleanup?: (quorate.CleanupRequest.$Properties|null);
            refresh?: (quorate.CleanupRequest.$Properties|null);
            fence?: (quorate.FenceRequest.$Properties|null);
            confirmFenced?: (quorate.ConfirmFenced.$Properties|null);
            setStatusAttributes?: (quorate.AttributesRequest.$Properties|null);
            changeMembership?: (quorate.ChangeMembership.$Properties|null);
            cancelWaitForAll?: (quorate.CancelWaitForAll.$Properties|null);
            confirmConfiguration?: (quorate.ConfirmConfiguration.$Properties|null);
            getJournal?: (quorate.GetJournal.$Properties|null);
            queryDevice?: (quorate.QueryDevice.$Properties|null);
            changeSecret?: (quorate.ChangeSecret.$Properties|null);
            forceOperation?: (quorate.ForceOperation.$Properties|null);
            fail?: (quorate.FailRequest.$Properties|null);
            clearFencingHistory?: (quorate.ClearFencingHistory.$Properties|null);
            changeCredentials?: (quorate.ChangeCredentials.$Properties|null);
            getJoinTokens?: (quorate.GetJoinTokens.$Properties|null);
            checkReadiness?: (quorate.CheckReadiness.$Properties|null);
            checkResource?: (quorate.CheckResource.$Properties|null);
            reload?: (quorate.ReloadRequest.$Properties|null);
            rollOutFiles?: (quorate.RollOutFiles.$Properties|null);
            unregisterFiles?: (quorate.UnregisterFiles.$Properties|null);
            getFile?: (quorate.GetFile.$Properties|null);
            restoreBackup?: (quorate.RestoreBackup.$Properties|null);
            changeTicket?: (quorate.ChangeTicket.$Properties|null);
            switchTicket?: (quorate.SwitchTicket.$Properties|null);
            attempt?: (quorate.RequestAttempt.$Properties|null);
            kind?: ("getState"|"getHistory"|"replaceConfiguration"|"edit"|"move"|"restart"|"cleanup"|"refresh"|"fence"|"confirmFenced"|"setStatusAttributes"|"changeMembership"|"cancelWaitForAll"|"confirmConfiguration"|"getJournal"|"queryDevice"|"changeSecret"|"forceOperation"|"fail"|"clearFencingHistory"|"changeCredentials"|"getJoinTokens"|"checkReadiness"|"checkResource"|"reload"|"rollOutFiles"|"unregisterFiles"|"getFile"|"restoreBackup"|"changeTicket"|"switchTicket");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          getState?: quorate.GetState.$Shape|null;
          getHistory?: quorate.GetHistory.$Shape|null;
          replaceConfiguration?: quorate.ReplaceConfiguration.$Shape|null;
          edit?: quorate.EditRequest.$Shape|null;
          move?: quorate.MoveRequest.$Shape|null;
          restart?: quorate.RestartRequest.$Shape|null;
          cleanup?: quorate.CleanupRequest.$Shape|null;
          refresh?: quorate.CleanupRequest.$Shape|null;
          fence?: quorate.FenceRequest.$Shape|null;
          confirmFenced?: quorate.ConfirmFenced.$Shape|null;
          setStatusAttributes?: quorate.AttributesRequest.$Shape|null;
          changeMembership?: quorate.ChangeMembership.$Shape|null;
          cancelWaitForAll?: quorate.CancelWaitForAll.$Shape|null;
          confirmConfiguration?: quorate.ConfirmConfiguration.$Shape|null;
          getJournal?: quorate.GetJournal.$Shape|null;
          queryDevice?: quorate.QueryDevice.$Shape|null;
          changeSecret?: quorate.ChangeSecret.$Shape|null;
          forceOperation?: quorate.ForceOperation.$Shape|null;
          fail?: quorate.FailRequest.$Shape|null;
          clearFencingHistory?: quorate.ClearFencingHistory.$Shape|null;
          changeCredentials?: quorate.ChangeCredentials.$Shape|null;
          getJoinTokens?: quorate.GetJoinTokens.$Shape|null;
          checkReadiness?: quorate.CheckReadiness.$Shape|null;
          checkResource?: quorate.CheckResource.$Shape|null;
          reload?: quorate.ReloadRequest.$Shape|null;
          rollOutFiles?: quorate.RollOutFiles.$Shape|null;
          unregisterFiles?: quorate.UnregisterFiles.$Shape|null;
          getFile?: quorate.GetFile.$Shape|null;
          restoreBackup?: quorate.RestoreBackup.$Shape|null;
          changeTicket?: quorate.ChangeTicket.$Shape|null;
          switchTicket?: quorate.SwitchTicket.$Shape|null;
          attempt?: quorate.RequestAttempt.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "getState"; getState: quorate.GetState.$Shape; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "getHistory"; getState?: null; getHistory: quorate.GetHistory.$Shape; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "replaceConfiguration"; getState?: null; getHistory?: null; replaceConfiguration: quorate.ReplaceConfiguration.$Shape; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "edit"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit: quorate.EditRequest.$Shape; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "move"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move: quorate.MoveRequest.$Shape; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "restart"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart: quorate.RestartRequest.$Shape; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "cleanup"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup: quorate.CleanupRequest.$Shape; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "refresh"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh: quorate.CleanupRequest.$Shape; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "fence"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence: quorate.FenceRequest.$Shape; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "confirmFenced"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced: quorate.ConfirmFenced.$Shape; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "setStatusAttributes"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes: quorate.AttributesRequest.$Shape; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "changeMembership"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership: quorate.ChangeMembership.$Shape; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "cancelWaitForAll"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll: quorate.CancelWaitForAll.$Shape; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "confirmConfiguration"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration: quorate.ConfirmConfiguration.$Shape; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "getJournal"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal: quorate.GetJournal.$Shape; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "queryDevice"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice: quorate.QueryDevice.$Shape; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "changeSecret"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret: quorate.ChangeSecret.$Shape; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "forceOperation"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation: quorate.ForceOperation.$Shape; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "fail"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail: quorate.FailRequest.$Shape; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "clearFencingHistory"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory: quorate.ClearFencingHistory.$Shape; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "changeCredentials"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials: quorate.ChangeCredentials.$Shape; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "getJoinTokens"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens: quorate.GetJoinTokens.$Shape; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "checkReadiness"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness: quorate.CheckReadiness.$Shape; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "checkResource"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource: quorate.CheckResource.$Shape; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "reload"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload: quorate.ReloadRequest.$Shape; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "rollOutFiles"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles: quorate.RollOutFiles.$Shape; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "unregisterFiles"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles: quorate.UnregisterFiles.$Shape; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "getFile"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile: quorate.GetFile.$Shape; restoreBackup?: null; changeTicket?: null; switchTicket?: null }|{ kind?: "restoreBackup"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup: quorate.RestoreBackup.$Shape; changeTicket?: null; switchTicket?: null }|{ kind?: "changeTicket"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket: quorate.ChangeTicket.$Shape; switchTicket?: null }|{ kind?: "switchTicket"; getState?: null; getHistory?: null; replaceConfiguration?: null; edit?: null; move?: null; restart?: null; cleanup?: null; refresh?: null; fence?: null; confirmFenced?: null; setStatusAttributes?: null; changeMembership?: null; cancelWaitForAll?: null; confirmConfiguration?: null; getJournal?: null; queryDevice?: null; changeSecret?: null; forceOperation?: null; fail?: null; clearFencingHistory?: null; changeCredentials?: null; getJoinTokens?: null; checkReadiness?: null; checkResource?: null; reload?: null; rollOutFiles?: null; unregisterFiles?: null; getFile?: null; restoreBackup?: null; changeTicket?: null; switchTicket: quorate.SwitchTicket.$Shape })
        );
    }

    interface IRequestAttempt extends quorate.RequestAttempt.$Properties {
    }

    class RequestAttempt {
        constructor(properties?: quorate.RequestAttempt.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        retrySince?: (quorate.RevisionVersion.$Properties|null);
        static encode(message: quorate.RequestAttempt.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RequestAttempt & quorate.RequestAttempt.$Shape;
    }

    namespace RequestAttempt {
        interface $Properties {
            id?: (string|null);
            retrySince?: (quorate.RevisionVersion.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RequestAttempt.$Properties;
    }

    interface ISwitchTicket extends quorate.SwitchTicket.$Properties {
    }

    class SwitchTicket {
        constructor(properties?: quorate.SwitchTicket.$Properties);
        $unknowns?: Uint8Array[];
        ticket: string;
        site: string;
        force: boolean;
        static encode(message: quorate.SwitchTicket.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.SwitchTicket & quorate.SwitchTicket.$Shape;
    }

    namespace SwitchTicket {
        interface $Properties {
            ticket?: (string|null);
            site?: (string|null);
            force?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.SwitchTicket.$Properties;
    }

    interface IChangeTicket extends quorate.ChangeTicket.$Properties {
    }

    class ChangeTicket {
        constructor(properties?: quorate.ChangeTicket.$Properties);
        $unknowns?: Uint8Array[];
        ticket: string;
        set: quorate.StringEntry.$Properties[];
        remove: string[];
        cleanup?: (boolean|null);
        static encode(message: quorate.ChangeTicket.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ChangeTicket & quorate.ChangeTicket.$Shape;
    }

    namespace ChangeTicket {
        interface $Properties {
            ticket?: (string|null);
            set?: (quorate.StringEntry.$Properties[]|null);
            remove?: (string[]|null);
            cleanup?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ChangeTicket.$Properties;
    }

    interface IReloadRequest extends quorate.ReloadRequest.$Properties {
    }

    class ReloadRequest {
        constructor(properties?: quorate.ReloadRequest.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        node?: (string|null);
        static encode(message: quorate.ReloadRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ReloadRequest & quorate.ReloadRequest.$Shape;
    }

    namespace ReloadRequest {
        interface $Properties {
            resource?: (string|null);
            node?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ReloadRequest.$Properties;
    }

    interface IRollOutFiles extends quorate.RollOutFiles.$Properties {
    }

    class RollOutFiles {
        constructor(properties?: quorate.RollOutFiles.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        files: quorate.FileUpdate.$Properties[];
        comment: string;
        static encode(message: quorate.RollOutFiles.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RollOutFiles & quorate.RollOutFiles.$Shape;
    }

    namespace RollOutFiles {
        interface $Properties {
            id?: (string|null);
            files?: (quorate.FileUpdate.$Properties[]|null);
            comment?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RollOutFiles.$Properties;
    }

    interface IUnregisterFiles extends quorate.UnregisterFiles.$Properties {
    }

    class UnregisterFiles {
        constructor(properties?: quorate.UnregisterFiles.$Properties);
        $unknowns?: Uint8Array[];
        paths: string[];
        comment: string;
        static encode(message: quorate.UnregisterFiles.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.UnregisterFiles & quorate.UnregisterFiles.$Shape;
    }

    namespace UnregisterFiles {
        interface $Properties {
            paths?: (string[]|null);
            comment?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.UnregisterFiles.$Properties;
    }

    interface IGetFile extends quorate.GetFile.$Properties {
    }

    class GetFile {
        constructor(properties?: quorate.GetFile.$Properties);
        $unknowns?: Uint8Array[];
        path: string;
        previous?: (boolean|null);
        static encode(message: quorate.GetFile.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.GetFile & quorate.GetFile.$Shape;
    }

    namespace GetFile {
        interface $Properties {
            path?: (string|null);
            previous?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.GetFile.$Properties;
    }

    interface IFileResponse extends quorate.FileResponse.$Properties {
    }

    class FileResponse {
        constructor(properties?: quorate.FileResponse.$Properties);
        $unknowns?: Uint8Array[];
        file?: (quorate.ManagedFile.$Properties|null);
        static encode(message: quorate.FileResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FileResponse & quorate.FileResponse.$Shape;
    }

    namespace FileResponse {
        interface $Properties {
            file?: (quorate.ManagedFile.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FileResponse.$Properties;
    }

    interface ICheckReadiness extends quorate.CheckReadiness.$Properties {
    }

    class CheckReadiness {
        constructor(properties?: quorate.CheckReadiness.$Properties);
        $unknowns?: Uint8Array[];
        static encode(message: quorate.CheckReadiness.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.CheckReadiness & quorate.CheckReadiness.$Shape;
    }

    namespace CheckReadiness {
        interface $Properties {
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.CheckReadiness.$Properties;
    }

    interface ICheckResource extends quorate.CheckResource.$Properties {
    }

    class CheckResource {
        constructor(properties?: quorate.CheckResource.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        operation?: (quorate.OperationSpec.$Properties|null);
        static encode(message: quorate.CheckResource.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.CheckResource & quorate.CheckResource.$Shape;
    }

    namespace CheckResource {
        interface $Properties {
            node?: (string|null);
            operation?: (quorate.OperationSpec.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.CheckResource.$Properties;
    }

    interface IConfirmConfiguration extends quorate.ConfirmConfiguration.$Properties {
    }

    class ConfirmConfiguration {
        constructor(properties?: quorate.ConfirmConfiguration.$Properties);
        $unknowns?: Uint8Array[];
        version?: (quorate.RevisionVersion.$Properties|null);
        epoch: number;
        static encode(message: quorate.ConfirmConfiguration.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ConfirmConfiguration & quorate.ConfirmConfiguration.$Shape;
    }

    namespace ConfirmConfiguration {
        interface $Properties {
            version?: (quorate.RevisionVersion.$Properties|null);
            epoch?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ConfirmConfiguration.$Properties;
    }

    interface IChangeCredentials extends quorate.ChangeCredentials.$Properties {
    }

    class ChangeCredentials {
        constructor(properties?: quorate.ChangeCredentials.$Properties);
        $unknowns?: Uint8Array[];
        change?: (quorate.CredentialChange.$Properties|null);
        comment: string;
        static encode(message: quorate.ChangeCredentials.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ChangeCredentials & quorate.ChangeCredentials.$Shape;
    }

    namespace ChangeCredentials {
        interface $Properties {
            change?: (quorate.CredentialChange.$Properties|null);
            comment?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          change?: quorate.CredentialChange.$Shape|null;
          comment?: string|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface ICredentialChange extends quorate.CredentialChange.$Properties {
    }

    class CredentialChange {
        constructor(properties?: quorate.CredentialChange.$Properties);
        $unknowns?: Uint8Array[];
        createToken?: (quorate.CreateToken.$Properties|null);
        revokeToken?: (quorate.RevokeToken.$Properties|null);
        redeemToken?: (quorate.RedeemToken.$Properties|null);
        rotateKey?: (quorate.RotateKey.$Properties|null);
        kind?: ("createToken"|"revokeToken"|"redeemToken"|"rotateKey");
        static encode(message: quorate.CredentialChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.CredentialChange & quorate.CredentialChange.$Shape;
    }

    namespace CredentialChange {
        interface $Properties {
            createToken?: (quorate.CreateToken.$Properties|null);
            revokeToken?: (quorate.RevokeToken.$Properties|null);
            redeemToken?: (quorate.RedeemToken.$Properties|null);
            rotateKey?: (quorate.RotateKey.$Properties|null);
            kind?: ("createToken"|"revokeToken"|"redeemToken"|"rotateKey");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          createToken?: quorate.CreateToken.$Shape|null;
          revokeToken?: quorate.RevokeToken.$Shape|null;
          redeemToken?: quorate.RedeemToken.$Shape|null;
          rotateKey?: quorate.RotateKey.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; createToken?: null; revokeToken?: null; redeemToken?: null; rotateKey?: null }|{ kind?: "createToken"; createToken: quorate.CreateToken.$Shape; revokeToken?: null; redeemToken?: null; rotateKey?: null }|{ kind?: "revokeToken"; createToken?: null; revokeToken: quorate.RevokeToken.$Shape; redeemToken?: null; rotateKey?: null }|{ kind?: "redeemToken"; createToken?: null; revokeToken?: null; redeemToken: quorate.RedeemToken.$Shape; rotateKey?: null }|{ kind?: "rotateKey"; createToken?: null; revokeToken?: null; redeemToken?: null; rotateKey: quorate.RotateKey.$Shape })
        );
    }

    interface ICreateToken extends quorate.CreateToken.$Properties {
    }

    class CreateToken {
        constructor(properties?: quorate.CreateToken.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        secret: string;
        ttlMs: number;
        maxUses: number;
        static encode(message: quorate.CreateToken.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.CreateToken & quorate.CreateToken.$Shape;
    }

    namespace CreateToken {
        interface $Properties {
            id?: (string|null);
            secret?: (string|null);
            ttlMs?: (number|null);
            maxUses?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.CreateToken.$Properties;
    }

    interface IRevokeToken extends quorate.RevokeToken.$Properties {
    }

    class RevokeToken {
        constructor(properties?: quorate.RevokeToken.$Properties);
        $unknowns?: Uint8Array[];
        id?: (string|null);
        static encode(message: quorate.RevokeToken.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RevokeToken & quorate.RevokeToken.$Shape;
    }

    namespace RevokeToken {
        interface $Properties {
            id?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RevokeToken.$Properties;
    }

    interface IRedeemToken extends quorate.RedeemToken.$Properties {
    }

    class RedeemToken {
        constructor(properties?: quorate.RedeemToken.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        node: string;
        addresses: string[];
        static encode(message: quorate.RedeemToken.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RedeemToken & quorate.RedeemToken.$Shape;
    }

    namespace RedeemToken {
        interface $Properties {
            id?: (string|null);
            node?: (string|null);
            addresses?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RedeemToken.$Properties;
    }

    interface IRotateKey extends quorate.RotateKey.$Properties {
    }

    class RotateKey {
        constructor(properties?: quorate.RotateKey.$Properties);
        $unknowns?: Uint8Array[];
        excludeOffline: boolean;
        static encode(message: quorate.RotateKey.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RotateKey & quorate.RotateKey.$Shape;
    }

    namespace RotateKey {
        interface $Properties {
            excludeOffline?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RotateKey.$Properties;
    }

    interface IGetJoinTokens extends quorate.GetJoinTokens.$Properties {
    }

    class GetJoinTokens {
        constructor(properties?: quorate.GetJoinTokens.$Properties);
        $unknowns?: Uint8Array[];
        static encode(message: quorate.GetJoinTokens.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.GetJoinTokens & quorate.GetJoinTokens.$Shape;
    }

    namespace GetJoinTokens {
        interface $Properties {
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.GetJoinTokens.$Properties;
    }

    interface IJoinTokens extends quorate.JoinTokens.$Properties {
    }

    class JoinTokens {
        constructor(properties?: quorate.JoinTokens.$Properties);
        $unknowns?: Uint8Array[];
        tokens: quorate.JoinTokenRecord.$Properties[];
        static encode(message: quorate.JoinTokens.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JoinTokens & quorate.JoinTokens.$Shape;
    }

    namespace JoinTokens {
        interface $Properties {
            tokens?: (quorate.JoinTokenRecord.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.JoinTokens.$Properties;
    }

    interface IForceOperation extends quorate.ForceOperation.$Properties {
    }

    class ForceOperation {
        constructor(properties?: quorate.ForceOperation.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        operation: string;
        timeoutMs?: (number|null);
        level?: (string|null);
        static encode(message: quorate.ForceOperation.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ForceOperation & quorate.ForceOperation.$Shape;
    }

    namespace ForceOperation {
        interface $Properties {
            resource?: (string|null);
            operation?: (string|null);
            timeoutMs?: (number|null);
            level?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ForceOperation.$Properties;
    }

    interface IFailRequest extends quorate.FailRequest.$Properties {
    }

    class FailRequest {
        constructor(properties?: quorate.FailRequest.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        node: string;
        static encode(message: quorate.FailRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FailRequest & quorate.FailRequest.$Shape;
    }

    namespace FailRequest {
        interface $Properties {
            resource?: (string|null);
            node?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FailRequest.$Properties;
    }

    interface IClearFencingHistory extends quorate.ClearFencingHistory.$Properties {
    }

    class ClearFencingHistory {
        constructor(properties?: quorate.ClearFencingHistory.$Properties);
        $unknowns?: Uint8Array[];
        node?: (string|null);
        static encode(message: quorate.ClearFencingHistory.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ClearFencingHistory & quorate.ClearFencingHistory.$Shape;
    }

    namespace ClearFencingHistory {
        interface $Properties {
            node?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ClearFencingHistory.$Properties;
    }

    interface IGetState extends quorate.GetState.$Properties {
    }

    class GetState {
        constructor(properties?: quorate.GetState.$Properties);
        $unknowns?: Uint8Array[];
        static encode(message: quorate.GetState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.GetState & quorate.GetState.$Shape;
    }

    namespace GetState {
        interface $Properties {
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.GetState.$Properties;
    }

    interface IGetHistory extends quorate.GetHistory.$Properties {
    }

    class GetHistory {
        constructor(properties?: quorate.GetHistory.$Properties);
        $unknowns?: Uint8Array[];
        static encode(message: quorate.GetHistory.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.GetHistory & quorate.GetHistory.$Shape;
    }

    namespace GetHistory {
        interface $Properties {
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.GetHistory.$Properties;
    }

    interface IChangeMembership extends quorate.ChangeMembership.$Properties {
    }

    class ChangeMembership {
        constructor(properties?: quorate.ChangeMembership.$Properties);
        $unknowns?: Uint8Array[];
        edits: quorate.MembershipEdit.$Properties[];
        force: boolean;
        comment: string;
        static encode(message: quorate.ChangeMembership.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ChangeMembership & quorate.ChangeMembership.$Shape;
    }

    namespace ChangeMembership {
        interface $Properties {
            edits?: (quorate.MembershipEdit.$Properties[]|null);
            force?: (boolean|null);
            comment?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          edits?: quorate.MembershipEdit.$Shape[]|null;
          force?: boolean|null;
          comment?: string|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface ICancelWaitForAll extends quorate.CancelWaitForAll.$Properties {
    }

    class CancelWaitForAll {
        constructor(properties?: quorate.CancelWaitForAll.$Properties);
        $unknowns?: Uint8Array[];
        static encode(message: quorate.CancelWaitForAll.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.CancelWaitForAll & quorate.CancelWaitForAll.$Shape;
    }

    namespace CancelWaitForAll {
        interface $Properties {
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.CancelWaitForAll.$Properties;
    }

    interface IReplaceConfiguration extends quorate.ReplaceConfiguration.$Properties {
    }

    class ReplaceConfiguration {
        constructor(properties?: quorate.ReplaceConfiguration.$Properties);
        $unknowns?: Uint8Array[];
        configuration?: (quorate.Configuration.$Properties|null);
        base?: (quorate.RevisionVersion.$Properties|null);
        comment: string;
        static encode(message: quorate.ReplaceConfiguration.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ReplaceConfiguration & quorate.ReplaceConfiguration.$Shape;
    }

    namespace ReplaceConfiguration {
        interface $Properties {
            configuration?: (quorate.Configuration.$Properties|null);
            base?: (quorate.RevisionVersion.$Properties|null);
            comment?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          configuration?: quorate.Configuration.$Shape|null;
          base?: quorate.RevisionVersion.$Shape|null;
          comment?: string|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IRestoreBackup extends quorate.RestoreBackup.$Properties {
    }

    class RestoreBackup {
        constructor(properties?: quorate.RestoreBackup.$Properties);
        $unknowns?: Uint8Array[];
        configuration?: (quorate.Configuration.$Properties|null);
        secrets: quorate.SecretsEntry.$Properties[];
        files?: (quorate.ManagedFiles.$Properties|null);
        comment: string;
        static encode(message: quorate.RestoreBackup.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RestoreBackup & quorate.RestoreBackup.$Shape;
    }

    namespace RestoreBackup {
        interface $Properties {
            configuration?: (quorate.Configuration.$Properties|null);
            secrets?: (quorate.SecretsEntry.$Properties[]|null);
            files?: (quorate.ManagedFiles.$Properties|null);
            comment?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          configuration?: quorate.Configuration.$Shape|null;
          secrets?: quorate.SecretsEntry.$Shape[]|null;
          files?: quorate.ManagedFiles.$Shape|null;
          comment?: string|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IChangeSecret extends quorate.ChangeSecret.$Properties {
    }

    class ChangeSecret {
        constructor(properties?: quorate.ChangeSecret.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        name: string;
        change: quorate.SecretChange;
        value?: (string|null);
        comment: string;
        static encode(message: quorate.ChangeSecret.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ChangeSecret & quorate.ChangeSecret.$Shape;
    }

    namespace ChangeSecret {
        interface $Properties {
            resource?: (string|null);
            name?: (string|null);
            change?: (quorate.SecretChange|null);
            value?: (string|null);
            comment?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ChangeSecret.$Properties;
    }

    enum SecretChange {
        SECRET_CHANGE_UNSPECIFIED = 0,
        SECRET_CHANGE_SET = 1,
        SECRET_CHANGE_STASH = 2,
        SECRET_CHANGE_UNSTASH = 3,
        SECRET_CHANGE_DELETE = 4
    }

    interface IEditRequest extends quorate.EditRequest.$Properties {
    }

    class EditRequest {
        constructor(properties?: quorate.EditRequest.$Properties);
        $unknowns?: Uint8Array[];
        edit?: (quorate.Edit.$Properties|null);
        comment: string;
        static encode(message: quorate.EditRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.EditRequest & quorate.EditRequest.$Shape;
    }

    namespace EditRequest {
        interface $Properties {
            edit?: (quorate.Edit.$Properties|null);
            comment?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          edit?: quorate.Edit.$Shape|null;
          comment?: string|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IMoveRequest extends quorate.MoveRequest.$Properties {
    }

    class MoveRequest {
        constructor(properties?: quorate.MoveRequest.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        to?: (string|null);
        from?: (string|null);
        static encode(message: quorate.MoveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.MoveRequest & quorate.MoveRequest.$Shape;
    }

    namespace MoveRequest {
        interface $Properties {
            resource?: (string|null);
            to?: (string|null);
            from?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.MoveRequest.$Properties;
    }

    interface IRestartRequest extends quorate.RestartRequest.$Properties {
    }

    class RestartRequest {
        constructor(properties?: quorate.RestartRequest.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        static encode(message: quorate.RestartRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RestartRequest & quorate.RestartRequest.$Shape;
    }

    namespace RestartRequest {
        interface $Properties {
            resource?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RestartRequest.$Properties;
    }

    interface ICleanupRequest extends quorate.CleanupRequest.$Properties {
    }

    class CleanupRequest {
        constructor(properties?: quorate.CleanupRequest.$Properties);
        $unknowns?: Uint8Array[];
        resource?: (string|null);
        node?: (string|null);
        operation?: (string|null);
        static encode(message: quorate.CleanupRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.CleanupRequest & quorate.CleanupRequest.$Shape;
    }

    namespace CleanupRequest {
        interface $Properties {
            resource?: (string|null);
            node?: (string|null);
            operation?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.CleanupRequest.$Properties;
    }

    interface IConfirmFenced extends quorate.ConfirmFenced.$Properties {
    }

    class ConfirmFenced {
        constructor(properties?: quorate.ConfirmFenced.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        static encode(message: quorate.ConfirmFenced.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ConfirmFenced & quorate.ConfirmFenced.$Shape;
    }

    namespace ConfirmFenced {
        interface $Properties {
            node?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ConfirmFenced.$Properties;
    }

    interface IFenceRequest extends quorate.FenceRequest.$Properties {
    }

    class FenceRequest {
        constructor(properties?: quorate.FenceRequest.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        action?: (quorate.FencingAction|null);
        tag?: (string|null);
        static encode(message: quorate.FenceRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FenceRequest & quorate.FenceRequest.$Shape;
    }

    namespace FenceRequest {
        interface $Properties {
            node?: (string|null);
            action?: (quorate.FencingAction|null);
            tag?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FenceRequest.$Properties;
    }

    interface IQueryDevice extends quorate.QueryDevice.$Properties {
    }

    class QueryDevice {
        constructor(properties?: quorate.QueryDevice.$Properties);
        $unknowns?: Uint8Array[];
        device: string;
        query: quorate.DeviceQuery;
        node?: (string|null);
        static encode(message: quorate.QueryDevice.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.QueryDevice & quorate.QueryDevice.$Shape;
    }

    namespace QueryDevice {
        interface $Properties {
            device?: (string|null);
            query?: (quorate.DeviceQuery|null);
            node?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.QueryDevice.$Properties;
    }

    enum DeviceQuery {
        DEVICE_QUERY_UNSPECIFIED = 0,
        DEVICE_QUERY_MONITOR = 1,
        DEVICE_QUERY_LIST = 2,
        DEVICE_QUERY_STATUS = 3
    }

    interface IAttributesRequest extends quorate.AttributesRequest.$Properties {
    }

    class AttributesRequest {
        constructor(properties?: quorate.AttributesRequest.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        set: quorate.StringEntry.$Properties[];
        remove: string[];
        delayMs?: (number|null);
        static encode(message: quorate.AttributesRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AttributesRequest & quorate.AttributesRequest.$Shape;
    }

    namespace AttributesRequest {
        interface $Properties {
            node?: (string|null);
            set?: (quorate.StringEntry.$Properties[]|null);
            remove?: (string[]|null);
            delayMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.AttributesRequest.$Properties;
    }

    interface IEdit extends quorate.Edit.$Properties {
    }

    class Edit {
        constructor(properties?: quorate.Edit.$Properties);
        $unknowns?: Uint8Array[];
        property?: (quorate.PropertyEdit.$Properties|null);
        nodeAttribute?: (quorate.AttributesRequest.$Properties|null);
        resourceMeta?: (quorate.ResourceEdit.$Properties|null);
        resourceParams?: (quorate.ResourceEdit.$Properties|null);
        addLocation?: (quorate.AddLocationEdit.$Properties|null);
        clearLocations?: (quorate.ClearLocationsEdit.$Properties|null);
        resourceUtilization?: (quorate.ResourceEdit.$Properties|null);
        nodeUtilization?: (quorate.AttributesRequest.$Properties|null);
        kind?: ("property"|"nodeAttribute"|"resourceMeta"|"resourceParams"|"addLocation"|"clearLocations"|"resourceUtilization"|"nodeUtilization");
        static encode(message: quorate.Edit.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Edit & quorate.Edit.$Shape;
    }

    namespace Edit {
        interface $Properties {
            property?: (quorate.PropertyEdit.$Properties|null);
            nodeAttribute?: (quorate.AttributesRequest.$Properties|null);
            resourceMeta?: (quorate.ResourceEdit.$Properties|null);
            resourceParams?: (quorate.ResourceEdit.$Properties|null);
            addLocation?: (quorate.AddLocationEdit.$Properties|null);
            clearLocations?: (quorate.ClearLocationsEdit.$Properties|null);
            resourceUtilization?: (quorate.ResourceEdit.$Properties|null);
            nodeUtilization?: (quorate.AttributesRequest.$Properties|null);
            kind?: ("property"|"nodeAttribute"|"resourceMeta"|"resourceParams"|"addLocation"|"clearLocations"|"resourceUtilization"|"nodeUtilization");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          property?: quorate.PropertyEdit.$Shape|null;
          nodeAttribute?: quorate.AttributesRequest.$Shape|null;
          resourceMeta?: quorate.ResourceEdit.$Shape|null;
          resourceParams?: quorate.ResourceEdit.$Shape|null;
          addLocation?: quorate.AddLocationEdit.$Shape|null;
          clearLocations?: quorate.ClearLocationsEdit.$Shape|null;
          resourceUtilization?: quorate.ResourceEdit.$Shape|null;
          nodeUtilization?: quorate.AttributesRequest.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; property?: null; nodeAttribute?: null; resourceMeta?: null; resourceParams?: null; addLocation?: null; clearLocations?: null; resourceUtilization?: null; nodeUtilization?: null }|{ kind?: "property"; property: quorate.PropertyEdit.$Shape; nodeAttribute?: null; resourceMeta?: null; resourceParams?: null; addLocation?: null; clearLocations?: null; resourceUtilization?: null; nodeUtilization?: null }|{ kind?: "nodeAttribute"; property?: null; nodeAttribute: quorate.AttributesRequest.$Shape; resourceMeta?: null; resourceParams?: null; addLocation?: null; clearLocations?: null; resourceUtilization?: null; nodeUtilization?: null }|{ kind?: "resourceMeta"; property?: null; nodeAttribute?: null; resourceMeta: quorate.ResourceEdit.$Shape; resourceParams?: null; addLocation?: null; clearLocations?: null; resourceUtilization?: null; nodeUtilization?: null }|{ kind?: "resourceParams"; property?: null; nodeAttribute?: null; resourceMeta?: null; resourceParams: quorate.ResourceEdit.$Shape; addLocation?: null; clearLocations?: null; resourceUtilization?: null; nodeUtilization?: null }|{ kind?: "addLocation"; property?: null; nodeAttribute?: null; resourceMeta?: null; resourceParams?: null; addLocation: quorate.AddLocationEdit.$Shape; clearLocations?: null; resourceUtilization?: null; nodeUtilization?: null }|{ kind?: "clearLocations"; property?: null; nodeAttribute?: null; resourceMeta?: null; resourceParams?: null; addLocation?: null; clearLocations: quorate.ClearLocationsEdit.$Shape; resourceUtilization?: null; nodeUtilization?: null }|{ kind?: "resourceUtilization"; property?: null; nodeAttribute?: null; resourceMeta?: null; resourceParams?: null; addLocation?: null; clearLocations?: null; resourceUtilization: quorate.ResourceEdit.$Shape; nodeUtilization?: null }|{ kind?: "nodeUtilization"; property?: null; nodeAttribute?: null; resourceMeta?: null; resourceParams?: null; addLocation?: null; clearLocations?: null; resourceUtilization?: null; nodeUtilization: quorate.AttributesRequest.$Shape })
        );
    }

    interface IMembershipEdit extends quorate.MembershipEdit.$Properties {
    }

    class MembershipEdit {
        constructor(properties?: quorate.MembershipEdit.$Properties);
        $unknowns?: Uint8Array[];
        addNode?: (quorate.AddNode.$Properties|null);
        removeNode?: (quorate.RemoveNode.$Properties|null);
        nodeAddresses?: (quorate.NodeAddresses.$Properties|null);
        nodeVotes?: (quorate.NodeVotes.$Properties|null);
        quorum?: (quorate.PropertyEdit.$Properties|null);
        etcd?: (quorate.EtcdEdit.$Properties|null);
        ticket?: (quorate.TicketEdit.$Properties|null);
        kind?: ("addNode"|"removeNode"|"nodeAddresses"|"nodeVotes"|"quorum"|"etcd"|"ticket");
        static encode(message: quorate.MembershipEdit.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.MembershipEdit & quorate.MembershipEdit.$Shape;
    }

    namespace MembershipEdit {
        interface $Properties {
            addNode?: (quorate.AddNode.$Properties|null);
            removeNode?: (quorate.RemoveNode.$Properties|null);
            nodeAddresses?: (quorate.NodeAddresses.$Properties|null);
            nodeVotes?: (quorate.NodeVotes.$Properties|null);
            quorum?: (quorate.PropertyEdit.$Properties|null);
            etcd?: (quorate.EtcdEdit.$Properties|null);
            ticket?: (quorate.TicketEdit.$Properties|null);
            kind?: ("addNode"|"removeNode"|"nodeAddresses"|"nodeVotes"|"quorum"|"etcd"|"ticket");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          addNode?: quorate.AddNode.$Shape|null;
          removeNode?: quorate.RemoveNode.$Shape|null;
          nodeAddresses?: quorate.NodeAddresses.$Shape|null;
          nodeVotes?: quorate.NodeVotes.$Shape|null;
          quorum?: quorate.PropertyEdit.$Shape|null;
          etcd?: quorate.EtcdEdit.$Shape|null;
          ticket?: quorate.TicketEdit.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; addNode?: null; removeNode?: null; nodeAddresses?: null; nodeVotes?: null; quorum?: null; etcd?: null; ticket?: null }|{ kind?: "addNode"; addNode: quorate.AddNode.$Shape; removeNode?: null; nodeAddresses?: null; nodeVotes?: null; quorum?: null; etcd?: null; ticket?: null }|{ kind?: "removeNode"; addNode?: null; removeNode: quorate.RemoveNode.$Shape; nodeAddresses?: null; nodeVotes?: null; quorum?: null; etcd?: null; ticket?: null }|{ kind?: "nodeAddresses"; addNode?: null; removeNode?: null; nodeAddresses: quorate.NodeAddresses.$Shape; nodeVotes?: null; quorum?: null; etcd?: null; ticket?: null }|{ kind?: "nodeVotes"; addNode?: null; removeNode?: null; nodeAddresses?: null; nodeVotes: quorate.NodeVotes.$Shape; quorum?: null; etcd?: null; ticket?: null }|{ kind?: "quorum"; addNode?: null; removeNode?: null; nodeAddresses?: null; nodeVotes?: null; quorum: quorate.PropertyEdit.$Shape; etcd?: null; ticket?: null }|{ kind?: "etcd"; addNode?: null; removeNode?: null; nodeAddresses?: null; nodeVotes?: null; quorum?: null; etcd: quorate.EtcdEdit.$Shape; ticket?: null }|{ kind?: "ticket"; addNode?: null; removeNode?: null; nodeAddresses?: null; nodeVotes?: null; quorum?: null; etcd?: null; ticket: quorate.TicketEdit.$Shape })
        );
    }

    interface ITicketEdit extends quorate.TicketEdit.$Properties {
    }

    class TicketEdit {
        constructor(properties?: quorate.TicketEdit.$Properties);
        $unknowns?: Uint8Array[];
        ticket: string;
        options?: (quorate.TicketOptions.$Properties|null);
        static encode(message: quorate.TicketEdit.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TicketEdit & quorate.TicketEdit.$Shape;
    }

    namespace TicketEdit {
        interface $Properties {
            ticket?: (string|null);
            options?: (quorate.TicketOptions.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TicketEdit.$Properties;
    }

    interface IEtcdEdit extends quorate.EtcdEdit.$Properties {
    }

    class EtcdEdit {
        constructor(properties?: quorate.EtcdEdit.$Properties);
        $unknowns?: Uint8Array[];
        options?: (quorate.EtcdOptions.$Properties|null);
        static encode(message: quorate.EtcdEdit.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.EtcdEdit & quorate.EtcdEdit.$Shape;
    }

    namespace EtcdEdit {
        interface $Properties {
            options?: (quorate.EtcdOptions.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.EtcdEdit.$Properties;
    }

    interface IAddNode extends quorate.AddNode.$Properties {
    }

    class AddNode {
        constructor(properties?: quorate.AddNode.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        id?: (number|null);
        addresses: string[];
        votes?: (number|null);
        static encode(message: quorate.AddNode.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AddNode & quorate.AddNode.$Shape;
    }

    namespace AddNode {
        interface $Properties {
            node?: (string|null);
            id?: (number|null);
            addresses?: (string[]|null);
            votes?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.AddNode.$Properties;
    }

    interface IRemoveNode extends quorate.RemoveNode.$Properties {
    }

    class RemoveNode {
        constructor(properties?: quorate.RemoveNode.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        static encode(message: quorate.RemoveNode.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RemoveNode & quorate.RemoveNode.$Shape;
    }

    namespace RemoveNode {
        interface $Properties {
            node?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RemoveNode.$Properties;
    }

    interface INodeAddresses extends quorate.NodeAddresses.$Properties {
    }

    class NodeAddresses {
        constructor(properties?: quorate.NodeAddresses.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        addresses: string[];
        static encode(message: quorate.NodeAddresses.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.NodeAddresses & quorate.NodeAddresses.$Shape;
    }

    namespace NodeAddresses {
        interface $Properties {
            node?: (string|null);
            addresses?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.NodeAddresses.$Properties;
    }

    interface INodeVotes extends quorate.NodeVotes.$Properties {
    }

    class NodeVotes {
        constructor(properties?: quorate.NodeVotes.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        votes: number;
        static encode(message: quorate.NodeVotes.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.NodeVotes & quorate.NodeVotes.$Shape;
    }

    namespace NodeVotes {
        interface $Properties {
            node?: (string|null);
            votes?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.NodeVotes.$Properties;
    }

    interface IPropertyEdit extends quorate.PropertyEdit.$Properties {
    }

    class PropertyEdit {
        constructor(properties?: quorate.PropertyEdit.$Properties);
        $unknowns?: Uint8Array[];
        set: quorate.StringEntry.$Properties[];
        remove: string[];
        propertySet?: (string|null);
        static encode(message: quorate.PropertyEdit.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PropertyEdit & quorate.PropertyEdit.$Shape;
    }

    namespace PropertyEdit {
        interface $Properties {
            set?: (quorate.StringEntry.$Properties[]|null);
            remove?: (string[]|null);
            propertySet?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.PropertyEdit.$Properties;
    }

    interface IResourceEdit extends quorate.ResourceEdit.$Properties {
    }

    class ResourceEdit {
        constructor(properties?: quorate.ResourceEdit.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        set: quorate.StringEntry.$Properties[];
        remove: string[];
        static encode(message: quorate.ResourceEdit.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ResourceEdit & quorate.ResourceEdit.$Shape;
    }

    namespace ResourceEdit {
        interface $Properties {
            resource?: (string|null);
            set?: (quorate.StringEntry.$Properties[]|null);
            remove?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ResourceEdit.$Properties;
    }

    interface IAddLocationEdit extends quorate.AddLocationEdit.$Properties {
    }

    class AddLocationEdit {
        constructor(properties?: quorate.AddLocationEdit.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        node: string;
        score: number;
        until?: (string|null);
        role?: (quorate.Role|null);
        static encode(message: quorate.AddLocationEdit.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AddLocationEdit & quorate.AddLocationEdit.$Shape;
    }

    namespace AddLocationEdit {
        interface $Properties {
            resource?: (string|null);
            node?: (string|null);
            score?: (number|null);
            until?: (string|null);
            role?: (quorate.Role|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.AddLocationEdit.$Properties;
    }

    interface IClearLocationsEdit extends quorate.ClearLocationsEdit.$Properties {
    }

    class ClearLocationsEdit {
        constructor(properties?: quorate.ClearLocationsEdit.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        node?: (string|null);
        expiredBy?: (number|null);
        static encode(message: quorate.ClearLocationsEdit.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ClearLocationsEdit & quorate.ClearLocationsEdit.$Shape;
    }

    namespace ClearLocationsEdit {
        interface $Properties {
            resource?: (string|null);
            node?: (string|null);
            expiredBy?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ClearLocationsEdit.$Properties;
    }

    interface IResponse extends quorate.Response.$Properties {
    }

    class Response {
        constructor(properties?: quorate.Response.$Properties);
        $unknowns?: Uint8Array[];
        done?: (quorate.Done.$Properties|null);
        state?: (quorate.StateResponse.$Properties|null);
        history?: (quorate.HistoryResponse.$Properties|null);
        refused?: (quorate.Refused.$Properties|null);
        journal?: (quorate.JournalResponse.$Properties|null);
        operation?: (quorate.OperationResponse.$Properties|null);
        joinTokens?: (quorate.JoinTokens.$Properties|null);
        file?: (quorate.FileResponse.$Properties|null);
        kind?: ("done"|"state"|"history"|"refused"|"journal"|"operation"|"joinTokens"|"file");
        static encode(message: quorate.Response.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Response & quorate.Response.$Shape;
    }

    namespace Response {
        interface $Properties {
            done?: (quorate.Done.$Properties|null);
            state?: (quorate.StateResponse.$Properties|null);
            history?: (quorate.HistoryResponse.$Properties|null);
            refused?: (quorate.Refused.$Properties|null);
            journal?: (quorate.JournalResponse.$Properties|null);
            operation?: (quorate.OperationResponse.$Properties|null);
            joinTokens?: (quorate.JoinTokens.$Properties|null);
            file?: (quorate.FileResponse.$Properties|null);
            kind?: ("done"|"state"|"history"|"refused"|"journal"|"operation"|"joinTokens"|"file");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          done?: quorate.Done.$Shape|null;
          state?: quorate.StateResponse.$Shape|null;
          history?: quorate.HistoryResponse.$Shape|null;
          refused?: quorate.Refused.$Shape|null;
          journal?: quorate.JournalResponse.$Shape|null;
          operation?: quorate.OperationResponse.$Shape|null;
          joinTokens?: quorate.JoinTokens.$Shape|null;
          file?: quorate.FileResponse.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; done?: null; state?: null; history?: null; refused?: null; journal?: null; operation?: null; joinTokens?: null; file?: null }|{ kind?: "done"; done: quorate.Done.$Shape; state?: null; history?: null; refused?: null; journal?: null; operation?: null; joinTokens?: null; file?: null }|{ kind?: "state"; done?: null; state: quorate.StateResponse.$Shape; history?: null; refused?: null; journal?: null; operation?: null; joinTokens?: null; file?: null }|{ kind?: "history"; done?: null; state?: null; history: quorate.HistoryResponse.$Shape; refused?: null; journal?: null; operation?: null; joinTokens?: null; file?: null }|{ kind?: "refused"; done?: null; state?: null; history?: null; refused: quorate.Refused.$Shape; journal?: null; operation?: null; joinTokens?: null; file?: null }|{ kind?: "journal"; done?: null; state?: null; history?: null; refused?: null; journal: quorate.JournalResponse.$Shape; operation?: null; joinTokens?: null; file?: null }|{ kind?: "operation"; done?: null; state?: null; history?: null; refused?: null; journal?: null; operation: quorate.OperationResponse.$Shape; joinTokens?: null; file?: null }|{ kind?: "joinTokens"; done?: null; state?: null; history?: null; refused?: null; journal?: null; operation?: null; joinTokens: quorate.JoinTokens.$Shape; file?: null }|{ kind?: "file"; done?: null; state?: null; history?: null; refused?: null; journal?: null; operation?: null; joinTokens?: null; file: quorate.FileResponse.$Shape })
        );
    }

    interface IOperationResponse extends quorate.OperationResponse.$Properties {
    }

    class OperationResponse {
        constructor(properties?: quorate.OperationResponse.$Properties);
        $unknowns?: Uint8Array[];
        timedOut: boolean;
        rc: number;
        reason: string;
        static encode(message: quorate.OperationResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OperationResponse & quorate.OperationResponse.$Shape;
    }

    namespace OperationResponse {
        interface $Properties {
            timedOut?: (boolean|null);
            rc?: (number|null);
            reason?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OperationResponse.$Properties;
    }

    interface IDone extends quorate.Done.$Properties {
    }

    class Done {
        constructor(properties?: quorate.Done.$Properties);
        $unknowns?: Uint8Array[];
        message: string;
        static encode(message: quorate.Done.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Done & quorate.Done.$Shape;
    }

    namespace Done {
        interface $Properties {
            message?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Done.$Properties;
    }

    interface IStateResponse extends quorate.StateResponse.$Properties {
    }

    class StateResponse {
        constructor(properties?: quorate.StateResponse.$Properties);
        $unknowns?: Uint8Array[];
        state?: (quorate.ClusterState.$Properties|null);
        static encode(message: quorate.StateResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.StateResponse & quorate.StateResponse.$Shape;
    }

    namespace StateResponse {
        interface $Properties {
            state?: (quorate.ClusterState.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          state?: quorate.ClusterState.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IHistoryResponse extends quorate.HistoryResponse.$Properties {
    }

    class HistoryResponse {
        constructor(properties?: quorate.HistoryResponse.$Properties);
        $unknowns?: Uint8Array[];
        revisions: quorate.Revision.$Properties[];
        static encode(message: quorate.HistoryResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.HistoryResponse & quorate.HistoryResponse.$Shape;
    }

    namespace HistoryResponse {
        interface $Properties {
            revisions?: (quorate.Revision.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          revisions?: quorate.Revision.$Shape[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IGetJournal extends quorate.GetJournal.$Properties {
    }

    class GetJournal {
        constructor(properties?: quorate.GetJournal.$Properties);
        $unknowns?: Uint8Array[];
        since?: (number|null);
        limit?: (number|null);
        static encode(message: quorate.GetJournal.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.GetJournal & quorate.GetJournal.$Shape;
    }

    namespace GetJournal {
        interface $Properties {
            since?: (number|null);
            limit?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.GetJournal.$Properties;
    }

    interface IJournalResponse extends quorate.JournalResponse.$Properties {
    }

    class JournalResponse {
        constructor(properties?: quorate.JournalResponse.$Properties);
        $unknowns?: Uint8Array[];
        entries: quorate.JournalEntry.$Properties[];
        static encode(message: quorate.JournalResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JournalResponse & quorate.JournalResponse.$Shape;
    }

    namespace JournalResponse {
        interface $Properties {
            entries?: (quorate.JournalEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          entries?: quorate.JournalEntry.$Shape[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IMembershipConfig extends quorate.MembershipConfig.$Properties {
    }

    class MembershipConfig {
        constructor(properties?: quorate.MembershipConfig.$Properties);
        $unknowns?: Uint8Array[];
        nodes: quorate.MembershipNodeEntry.$Properties[];
        quorum?: (quorate.QuorumOptions.$Properties|null);
        standing?: (quorate.QuorumStanding.$Properties|null);
        etcd?: (quorate.EtcdOptions.$Properties|null);
        tickets?: (quorate.AutomaticTickets.$Properties|null);
        static encode(message: quorate.MembershipConfig.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.MembershipConfig & quorate.MembershipConfig.$Shape;
    }

    namespace MembershipConfig {
        interface $Properties {
            nodes?: (quorate.MembershipNodeEntry.$Properties[]|null);
            quorum?: (quorate.QuorumOptions.$Properties|null);
            standing?: (quorate.QuorumStanding.$Properties|null);
            etcd?: (quorate.EtcdOptions.$Properties|null);
            tickets?: (quorate.AutomaticTickets.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          nodes?: quorate.MembershipNodeEntry.$Shape[]|null;
          quorum?: quorate.QuorumOptions.$Shape|null;
          standing?: quorate.QuorumStanding.$Shape|null;
          etcd?: quorate.EtcdOptions.$Shape|null;
          tickets?: quorate.AutomaticTickets.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IAutomaticTickets extends quorate.AutomaticTickets.$Properties {
    }

    class AutomaticTickets {
        constructor(properties?: quorate.AutomaticTickets.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.TicketOptionsEntry.$Properties[];
        static encode(message: quorate.AutomaticTickets.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AutomaticTickets & quorate.AutomaticTickets.$Shape;
    }

    namespace AutomaticTickets {
        interface $Properties {
            items?: (quorate.TicketOptionsEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.AutomaticTickets.$Properties;
    }

    interface ITicketOptionsEntry extends quorate.TicketOptionsEntry.$Properties {
    }

    class TicketOptionsEntry {
        constructor(properties?: quorate.TicketOptionsEntry.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        value?: (quorate.TicketOptions.$Properties|null);
        static encode(message: quorate.TicketOptionsEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TicketOptionsEntry & quorate.TicketOptionsEntry.$Shape;
    }

    namespace TicketOptionsEntry {
        interface $Properties {
            name?: (string|null);
            value?: (quorate.TicketOptions.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TicketOptionsEntry.$Properties;
    }

    interface ITicketOptions extends quorate.TicketOptions.$Properties {
    }

    class TicketOptions {
        constructor(properties?: quorate.TicketOptions.$Properties);
        $unknowns?: Uint8Array[];
        leaseMs: number;
        preferredSite?: (string|null);
        static encode(message: quorate.TicketOptions.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TicketOptions & quorate.TicketOptions.$Shape;
    }

    namespace TicketOptions {
        interface $Properties {
            leaseMs?: (number|null);
            preferredSite?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TicketOptions.$Properties;
    }

    interface IEtcdOptions extends quorate.EtcdOptions.$Properties {
    }

    class EtcdOptions {
        constructor(properties?: quorate.EtcdOptions.$Properties);
        $unknowns?: Uint8Array[];
        endpoints: string[];
        prefix: string;
        caFile?: (string|null);
        certFile?: (string|null);
        keyFile?: (string|null);
        user?: (string|null);
        passwordFile?: (string|null);
        clusterId: string;
        replacesOwner?: (string|null);
        static encode(message: quorate.EtcdOptions.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.EtcdOptions & quorate.EtcdOptions.$Shape;
    }

    namespace EtcdOptions {
        interface $Properties {
            endpoints?: (string[]|null);
            prefix?: (string|null);
            caFile?: (string|null);
            certFile?: (string|null);
            keyFile?: (string|null);
            user?: (string|null);
            passwordFile?: (string|null);
            clusterId?: (string|null);
            replacesOwner?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.EtcdOptions.$Properties;
    }

    interface IQuorumStanding extends quorate.QuorumStanding.$Properties {
    }

    class QuorumStanding {
        constructor(properties?: quorate.QuorumStanding.$Properties);
        $unknowns?: Uint8Array[];
        voters?: (quorate.NameList.$Properties|null);
        tieBreaker?: (string|null);
        static encode(message: quorate.QuorumStanding.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.QuorumStanding & quorate.QuorumStanding.$Shape;
    }

    namespace QuorumStanding {
        interface $Properties {
            voters?: (quorate.NameList.$Properties|null);
            tieBreaker?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.QuorumStanding.$Properties;
    }

    interface IMembershipNodeEntry extends quorate.MembershipNodeEntry.$Properties {
    }

    class MembershipNodeEntry {
        constructor(properties?: quorate.MembershipNodeEntry.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        value?: (quorate.MembershipNode.$Properties|null);
        static encode(message: quorate.MembershipNodeEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.MembershipNodeEntry & quorate.MembershipNodeEntry.$Shape;
    }

    namespace MembershipNodeEntry {
        interface $Properties {
            name?: (string|null);
            value?: (quorate.MembershipNode.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.MembershipNodeEntry.$Properties;
    }

    interface IMembershipNode extends quorate.MembershipNode.$Properties {
    }

    class MembershipNode {
        constructor(properties?: quorate.MembershipNode.$Properties);
        $unknowns?: Uint8Array[];
        id: number;
        addresses: string[];
        votes: number;
        static encode(message: quorate.MembershipNode.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.MembershipNode & quorate.MembershipNode.$Shape;
    }

    namespace MembershipNode {
        interface $Properties {
            id?: (number|null);
            addresses?: (string[]|null);
            votes?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.MembershipNode.$Properties;
    }

    interface IQuorumOptions extends quorate.QuorumOptions.$Properties {
    }

    class QuorumOptions {
        constructor(properties?: quorate.QuorumOptions.$Properties);
        $unknowns?: Uint8Array[];
        expectedVotes?: (number|null);
        twoNode: boolean;
        waitForAll: boolean;
        autoTieBreaker?: (quorate.TieBreaker.$Properties|null);
        lastManStanding: boolean;
        lastManStandingWindowMs: number;
        witness?: (quorate.WitnessOptions.$Properties|null);
        static encode(message: quorate.QuorumOptions.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.QuorumOptions & quorate.QuorumOptions.$Shape;
    }

    namespace QuorumOptions {
        interface $Properties {
            expectedVotes?: (number|null);
            twoNode?: (boolean|null);
            waitForAll?: (boolean|null);
            autoTieBreaker?: (quorate.TieBreaker.$Properties|null);
            lastManStanding?: (boolean|null);
            lastManStandingWindowMs?: (number|null);
            witness?: (quorate.WitnessOptions.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          expectedVotes?: number|null;
          twoNode?: boolean|null;
          waitForAll?: boolean|null;
          autoTieBreaker?: quorate.TieBreaker.$Shape|null;
          lastManStanding?: boolean|null;
          lastManStandingWindowMs?: number|null;
          witness?: quorate.WitnessOptions.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface ITieBreaker extends quorate.TieBreaker.$Properties {
    }

    class TieBreaker {
        constructor(properties?: quorate.TieBreaker.$Properties);
        $unknowns?: Uint8Array[];
        lowest?: (quorate.LowestNode.$Properties|null);
        highest?: (quorate.HighestNode.$Properties|null);
        nodes?: (quorate.ListedNodes.$Properties|null);
        kind?: ("lowest"|"highest"|"nodes");
        static encode(message: quorate.TieBreaker.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TieBreaker & quorate.TieBreaker.$Shape;
    }

    namespace TieBreaker {
        interface $Properties {
            lowest?: (quorate.LowestNode.$Properties|null);
            highest?: (quorate.HighestNode.$Properties|null);
            nodes?: (quorate.ListedNodes.$Properties|null);
            kind?: ("lowest"|"highest"|"nodes");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          lowest?: quorate.LowestNode.$Shape|null;
          highest?: quorate.HighestNode.$Shape|null;
          nodes?: quorate.ListedNodes.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; lowest?: null; highest?: null; nodes?: null }|{ kind?: "lowest"; lowest: quorate.LowestNode.$Shape; highest?: null; nodes?: null }|{ kind?: "highest"; lowest?: null; highest: quorate.HighestNode.$Shape; nodes?: null }|{ kind?: "nodes"; lowest?: null; highest?: null; nodes: quorate.ListedNodes.$Shape })
        );
    }

    interface ILowestNode extends quorate.LowestNode.$Properties {
    }

    class LowestNode {
        constructor(properties?: quorate.LowestNode.$Properties);
        $unknowns?: Uint8Array[];
        static encode(message: quorate.LowestNode.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.LowestNode & quorate.LowestNode.$Shape;
    }

    namespace LowestNode {
        interface $Properties {
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.LowestNode.$Properties;
    }

    interface IHighestNode extends quorate.HighestNode.$Properties {
    }

    class HighestNode {
        constructor(properties?: quorate.HighestNode.$Properties);
        $unknowns?: Uint8Array[];
        static encode(message: quorate.HighestNode.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.HighestNode & quorate.HighestNode.$Shape;
    }

    namespace HighestNode {
        interface $Properties {
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.HighestNode.$Properties;
    }

    interface IListedNodes extends quorate.ListedNodes.$Properties {
    }

    class ListedNodes {
        constructor(properties?: quorate.ListedNodes.$Properties);
        $unknowns?: Uint8Array[];
        nodes: string[];
        static encode(message: quorate.ListedNodes.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ListedNodes & quorate.ListedNodes.$Shape;
    }

    namespace ListedNodes {
        interface $Properties {
            nodes?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ListedNodes.$Properties;
    }

    enum WitnessAlgorithm {
        WITNESS_ALGORITHM_UNSPECIFIED = 0,
        WITNESS_ALGORITHM_FFSPLIT = 1,
        WITNESS_ALGORITHM_LMS = 2
    }

    interface IWitnessOptions extends quorate.WitnessOptions.$Properties {
    }

    class WitnessOptions {
        constructor(properties?: quorate.WitnessOptions.$Properties);
        $unknowns?: Uint8Array[];
        address: string;
        port: number;
        algorithm: quorate.WitnessAlgorithm;
        tieBreaker?: (quorate.TieBreaker.$Properties|null);
        static encode(message: quorate.WitnessOptions.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WitnessOptions & quorate.WitnessOptions.$Shape;
    }

    namespace WitnessOptions {
        interface $Properties {
            address?: (string|null);
            port?: (number|null);
            algorithm?: (quorate.WitnessAlgorithm|null);
            tieBreaker?: (quorate.TieBreaker.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          address?: string|null;
          port?: number|null;
          algorithm?: quorate.WitnessAlgorithm|null;
          tieBreaker?: quorate.TieBreaker.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IStringEntry extends quorate.StringEntry.$Properties {
    }

    class StringEntry {
        constructor(properties?: quorate.StringEntry.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        value: string;
        static encode(message: quorate.StringEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.StringEntry & quorate.StringEntry.$Shape;
    }

    namespace StringEntry {
        interface $Properties {
            name?: (string|null);
            value?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.StringEntry.$Properties;
    }

    interface INumberEntry extends quorate.NumberEntry.$Properties {
    }

    class NumberEntry {
        constructor(properties?: quorate.NumberEntry.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        value: number;
        static encode(message: quorate.NumberEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.NumberEntry & quorate.NumberEntry.$Shape;
    }

    namespace NumberEntry {
        interface $Properties {
            name?: (string|null);
            value?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.NumberEntry.$Properties;
    }

    interface IViewId extends quorate.ViewId.$Properties {
    }

    class ViewId {
        constructor(properties?: quorate.ViewId.$Properties);
        $unknowns?: Uint8Array[];
        epoch: number;
        node: string;
        incarnation: number;
        static encode(message: quorate.ViewId.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ViewId & quorate.ViewId.$Shape;
    }

    namespace ViewId {
        interface $Properties {
            epoch?: (number|null);
            node?: (string|null);
            incarnation?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ViewId.$Properties;
    }

    interface IMember extends quorate.Member.$Properties {
    }

    class Member {
        constructor(properties?: quorate.Member.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        incarnation: number;
        static encode(message: quorate.Member.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Member & quorate.Member.$Shape;
    }

    namespace Member {
        interface $Properties {
            node?: (string|null);
            incarnation?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Member.$Properties;
    }

    interface IView extends quorate.View.$Properties {
    }

    class View {
        constructor(properties?: quorate.View.$Properties);
        $unknowns?: Uint8Array[];
        id?: (quorate.ViewId.$Properties|null);
        members: quorate.Member.$Properties[];
        static encode(message: quorate.View.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.View & quorate.View.$Shape;
    }

    namespace View {
        interface $Properties {
            id?: (quorate.ViewId.$Properties|null);
            members?: (quorate.Member.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.View.$Properties;
    }

    interface IRevisionVersion extends quorate.RevisionVersion.$Properties {
    }

    class RevisionVersion {
        constructor(properties?: quorate.RevisionVersion.$Properties);
        $unknowns?: Uint8Array[];
        epoch: number;
        number: number;
        static encode(message: quorate.RevisionVersion.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RevisionVersion & quorate.RevisionVersion.$Shape;
    }

    namespace RevisionVersion {
        interface $Properties {
            epoch?: (number|null);
            number?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RevisionVersion.$Properties;
    }

    interface IStringMap extends quorate.StringMap.$Properties {
    }

    class StringMap {
        constructor(properties?: quorate.StringMap.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.StringEntry.$Properties[];
        static encode(message: quorate.StringMap.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.StringMap & quorate.StringMap.$Shape;
    }

    namespace StringMap {
        interface $Properties {
            items?: (quorate.StringEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.StringMap.$Properties;
    }

    interface INameList extends quorate.NameList.$Properties {
    }

    class NameList {
        constructor(properties?: quorate.NameList.$Properties);
        $unknowns?: Uint8Array[];
        names: string[];
        static encode(message: quorate.NameList.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.NameList & quorate.NameList.$Shape;
    }

    namespace NameList {
        interface $Properties {
            names?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.NameList.$Properties;
    }

    enum Role {
        ROLE_UNSPECIFIED = 0,
        ROLE_STOPPED = 1,
        ROLE_STARTED = 2,
        ROLE_UNPROMOTED = 3,
        ROLE_PROMOTED = 4
    }

    enum RefusalCode {
        REFUSAL_CODE_UNSPECIFIED = 0,
        REFUSAL_CODE_NO_SUCH_OBJECT = 1,
        REFUSAL_CODE_NO_QUORUM = 2,
        REFUSAL_CODE_UNSAFE = 3,
        REFUSAL_CODE_ALREADY_EXISTS = 4,
        REFUSAL_CODE_CONFLICT = 5,
        REFUSAL_CODE_INVALID = 6,
        REFUSAL_CODE_NOT_CONNECTED = 7,
        REFUSAL_CODE_OUTCOME_UNKNOWN = 8,
        REFUSAL_CODE_FAILED = 9,
        REFUSAL_CODE_NOT_PERMITTED = 10,
        REFUSAL_CODE_TRY_AGAIN = 11
    }

    interface IRefused extends quorate.Refused.$Properties {
    }

    class Refused {
        constructor(properties?: quorate.Refused.$Properties);
        $unknowns?: Uint8Array[];
        code: quorate.RefusalCode;
        message: string;
        static encode(message: quorate.Refused.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Refused & quorate.Refused.$Shape;
    }

    namespace Refused {
        interface $Properties {
            code?: (quorate.RefusalCode|null);
            message?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Refused.$Properties;
    }

    interface ITiming extends quorate.Timing.$Properties {
    }

    class Timing {
        constructor(properties?: quorate.Timing.$Properties);
        $unknowns?: Uint8Array[];
        minMs: number;
        tokenMs: number;
        maxMs: number;
        static encode(message: quorate.Timing.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Timing & quorate.Timing.$Shape;
    }

    namespace Timing {
        interface $Properties {
            minMs?: (number|null);
            tokenMs?: (number|null);
            maxMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Timing.$Properties;
    }

    interface IManagedFiles extends quorate.ManagedFiles.$Properties {
    }

    class ManagedFiles {
        constructor(properties?: quorate.ManagedFiles.$Properties);
        $unknowns?: Uint8Array[];
        current: quorate.ManagedFile.$Properties[];
        previous: quorate.ManagedFile.$Properties[];
        rollout?: (quorate.Rollout.$Properties|null);
        results: quorate.RolloutResult.$Properties[];
        static encode(message: quorate.ManagedFiles.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ManagedFiles & quorate.ManagedFiles.$Shape;
    }

    namespace ManagedFiles {
        interface $Properties {
            current?: (quorate.ManagedFile.$Properties[]|null);
            previous?: (quorate.ManagedFile.$Properties[]|null);
            rollout?: (quorate.Rollout.$Properties|null);
            results?: (quorate.RolloutResult.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ManagedFiles.$Properties;
    }

    interface IManagedFile extends quorate.ManagedFile.$Properties {
    }

    class ManagedFile {
        constructor(properties?: quorate.ManagedFile.$Properties);
        $unknowns?: Uint8Array[];
        path: string;
        owner: string;
        group: string;
        mode: number;
        secret: boolean;
        resources: string[];
        content: string;
        hash: string;
        expires?: (number|null);
        size: number;
        version: number;
        rollout: string;
        author: string;
        time: number;
        static encode(message: quorate.ManagedFile.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ManagedFile & quorate.ManagedFile.$Shape;
    }

    namespace ManagedFile {
        interface $Properties {
            path?: (string|null);
            owner?: (string|null);
            group?: (string|null);
            mode?: (number|null);
            secret?: (boolean|null);
            resources?: (string[]|null);
            content?: (string|null);
            hash?: (string|null);
            expires?: (number|null);
            size?: (number|null);
            version?: (number|null);
            rollout?: (string|null);
            author?: (string|null);
            time?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ManagedFile.$Properties;
    }

    interface IFileUpdate extends quorate.FileUpdate.$Properties {
    }

    class FileUpdate {
        constructor(properties?: quorate.FileUpdate.$Properties);
        $unknowns?: Uint8Array[];
        path: string;
        settings?: (quorate.FileSettings.$Properties|null);
        data?: (quorate.FileData.$Properties|null);
        previous?: (boolean|null);
        static encode(message: quorate.FileUpdate.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FileUpdate & quorate.FileUpdate.$Shape;
    }

    namespace FileUpdate {
        interface $Properties {
            path?: (string|null);
            settings?: (quorate.FileSettings.$Properties|null);
            data?: (quorate.FileData.$Properties|null);
            previous?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FileUpdate.$Properties;
    }

    interface IFileSettings extends quorate.FileSettings.$Properties {
    }

    class FileSettings {
        constructor(properties?: quorate.FileSettings.$Properties);
        $unknowns?: Uint8Array[];
        owner: string;
        group: string;
        mode: number;
        secret: boolean;
        resources: string[];
        static encode(message: quorate.FileSettings.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FileSettings & quorate.FileSettings.$Shape;
    }

    namespace FileSettings {
        interface $Properties {
            owner?: (string|null);
            group?: (string|null);
            mode?: (number|null);
            secret?: (boolean|null);
            resources?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FileSettings.$Properties;
    }

    interface IFileData extends quorate.FileData.$Properties {
    }

    class FileData {
        constructor(properties?: quorate.FileData.$Properties);
        $unknowns?: Uint8Array[];
        content: string;
        hash: string;
        expires?: (number|null);
        static encode(message: quorate.FileData.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FileData & quorate.FileData.$Shape;
    }

    namespace FileData {
        interface $Properties {
            content?: (string|null);
            hash?: (string|null);
            expires?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FileData.$Properties;
    }

    interface IRollout extends quorate.Rollout.$Properties {
    }

    class Rollout {
        constructor(properties?: quorate.Rollout.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        files: quorate.ManagedFile.$Properties[];
        static encode(message: quorate.Rollout.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Rollout & quorate.Rollout.$Shape;
    }

    namespace Rollout {
        interface $Properties {
            id?: (string|null);
            files?: (quorate.ManagedFile.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Rollout.$Properties;
    }

    interface IRolloutResult extends quorate.RolloutResult.$Properties {
    }

    class RolloutResult {
        constructor(properties?: quorate.RolloutResult.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        paths: string[];
        outcome: quorate.RolloutStep;
        reason: string;
        time: number;
        static encode(message: quorate.RolloutResult.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RolloutResult & quorate.RolloutResult.$Shape;
    }

    namespace RolloutResult {
        interface $Properties {
            id?: (string|null);
            paths?: (string[]|null);
            outcome?: (quorate.RolloutStep|null);
            reason?: (string|null);
            time?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RolloutResult.$Properties;
    }

    enum RolloutStep {
        ROLLOUT_STEP_UNSPECIFIED = 0,
        ROLLOUT_STEP_STARTED = 1,
        ROLLOUT_STEP_INSTALLING = 2,
        ROLLOUT_STEP_COMMITTED = 3,
        ROLLOUT_STEP_REJECTED = 4,
        ROLLOUT_STEP_ROLLED_BACK = 5
    }

    interface IClusterState extends quorate.ClusterState.$Properties {
    }

    class ClusterState {
        constructor(properties?: quorate.ClusterState.$Properties);
        $unknowns?: Uint8Array[];
        cluster: string;
        self: string;
        version: string;
        layout?: (quorate.MembershipConfig.$Properties|null);
        view?: (quorate.View.$Properties|null);
        dc?: (string|null);
        quorate: boolean;
        quorumNote: string;
        revision?: (quorate.Revision.$Properties|null);
        status?: (quorate.ClusterStatus.$Properties|null);
        activity: string;
        links: quorate.LinkStatus.$Properties[];
        stalls: quorate.StallReport.$Properties[];
        faults?: (quorate.FaultReports.$Properties|null);
        witness?: (quorate.WitnessStatus.$Properties|null);
        etcd?: (quorate.EtcdStatus.$Properties|null);
        keyRotation?: (quorate.KeyRotation.$Properties|null);
        peers: quorate.PeerReport.$Properties[];
        mismatches?: (quorate.Mismatches.$Properties|null);
        fileTokenMs?: (number|null);
        static encode(message: quorate.ClusterState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ClusterState & quorate.ClusterState.$Shape;
    }

    namespace ClusterState {
        interface $Properties {
            cluster?: (string|null);
            self?: (string|null);
            version?: (string|null);
            layout?: (quorate.MembershipConfig.$Properties|null);
            view?: (quorate.View.$Properties|null);
            dc?: (string|null);
            quorate?: (boolean|null);
            quorumNote?: (string|null);
            revision?: (quorate.Revision.$Properties|null);
            status?: (quorate.ClusterStatus.$Properties|null);
            activity?: (string|null);
            links?: (quorate.LinkStatus.$Properties[]|null);
            stalls?: (quorate.StallReport.$Properties[]|null);
            faults?: (quorate.FaultReports.$Properties|null);
            witness?: (quorate.WitnessStatus.$Properties|null);
            etcd?: (quorate.EtcdStatus.$Properties|null);
            keyRotation?: (quorate.KeyRotation.$Properties|null);
            peers?: (quorate.PeerReport.$Properties[]|null);
            mismatches?: (quorate.Mismatches.$Properties|null);
            fileTokenMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          cluster?: string|null;
          self?: string|null;
          version?: string|null;
          layout?: quorate.MembershipConfig.$Shape|null;
          view?: quorate.View.$Shape|null;
          dc?: string|null;
          quorate?: boolean|null;
          quorumNote?: string|null;
          revision?: quorate.Revision.$Shape|null;
          status?: quorate.ClusterStatus.$Shape|null;
          activity?: string|null;
          links?: quorate.LinkStatus.$Shape[]|null;
          stalls?: quorate.StallReport.$Shape[]|null;
          faults?: quorate.FaultReports.$Shape|null;
          witness?: quorate.WitnessStatus.$Shape|null;
          etcd?: quorate.EtcdStatus.$Shape|null;
          keyRotation?: quorate.KeyRotation.$Shape|null;
          peers?: quorate.PeerReport.$Shape[]|null;
          mismatches?: quorate.Mismatches.$Shape|null;
          fileTokenMs?: number|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IEtcdStatus extends quorate.EtcdStatus.$Properties {
    }

    class EtcdStatus {
        constructor(properties?: quorate.EtcdStatus.$Properties);
        $unknowns?: Uint8Array[];
        checked: boolean;
        problems: quorate.FaultReport.$Properties[];
        otherOwner?: (string|null);
        static encode(message: quorate.EtcdStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.EtcdStatus & quorate.EtcdStatus.$Shape;
    }

    namespace EtcdStatus {
        interface $Properties {
            checked?: (boolean|null);
            problems?: (quorate.FaultReport.$Properties[]|null);
            otherOwner?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.EtcdStatus.$Properties;
    }

    interface IFaultReports extends quorate.FaultReports.$Properties {
    }

    class FaultReports {
        constructor(properties?: quorate.FaultReports.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.FaultReport.$Properties[];
        static encode(message: quorate.FaultReports.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FaultReports & quorate.FaultReports.$Shape;
    }

    namespace FaultReports {
        interface $Properties {
            items?: (quorate.FaultReport.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FaultReports.$Properties;
    }

    interface IFaultReport extends quorate.FaultReport.$Properties {
    }

    class FaultReport {
        constructor(properties?: quorate.FaultReport.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        message: string;
        static encode(message: quorate.FaultReport.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FaultReport & quorate.FaultReport.$Shape;
    }

    namespace FaultReport {
        interface $Properties {
            node?: (string|null);
            message?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FaultReport.$Properties;
    }

    interface IMismatches extends quorate.Mismatches.$Properties {
    }

    class Mismatches {
        constructor(properties?: quorate.Mismatches.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.Mismatch.$Properties[];
        static encode(message: quorate.Mismatches.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Mismatches & quorate.Mismatches.$Shape;
    }

    namespace Mismatches {
        interface $Properties {
            items?: (quorate.Mismatch.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Mismatches.$Properties;
    }

    interface IMismatch extends quorate.Mismatch.$Properties {
    }

    class Mismatch {
        constructor(properties?: quorate.Mismatch.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        setting: quorate.MismatchSetting;
        message: string;
        static encode(message: quorate.Mismatch.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Mismatch & quorate.Mismatch.$Shape;
    }

    namespace Mismatch {
        interface $Properties {
            node?: (string|null);
            setting?: (quorate.MismatchSetting|null);
            message?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Mismatch.$Properties;
    }

    enum MismatchSetting {
        MISMATCH_SETTING_UNSPECIFIED = 0,
        MISMATCH_SETTING_TOKEN = 1,
        MISMATCH_SETTING_KEY = 2,
        MISMATCH_SETTING_KEY_FILE = 3,
        MISMATCH_SETTING_CLUSTER = 4,
        MISMATCH_SETTING_PROTOCOL = 5,
        MISMATCH_SETTING_ADDRESS = 6
    }

    interface IPeerReport extends quorate.PeerReport.$Properties {
    }

    class PeerReport {
        constructor(properties?: quorate.PeerReport.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        version: string;
        clockAheadMs: number;
        static encode(message: quorate.PeerReport.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PeerReport & quorate.PeerReport.$Shape;
    }

    namespace PeerReport {
        interface $Properties {
            node?: (string|null);
            version?: (string|null);
            clockAheadMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.PeerReport.$Properties;
    }

    interface IWitnessStatus extends quorate.WitnessStatus.$Properties {
    }

    class WitnessStatus {
        constructor(properties?: quorate.WitnessStatus.$Properties);
        $unknowns?: Uint8Array[];
        address: string;
        port: number;
        algorithm: quorate.WitnessAlgorithm;
        contact: quorate.WitnessContact;
        grantedVotes: number;
        maxVotes: number;
        reason: string;
        leaseLeftMs: number;
        static encode(message: quorate.WitnessStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WitnessStatus & quorate.WitnessStatus.$Shape;
    }

    namespace WitnessStatus {
        interface $Properties {
            address?: (string|null);
            port?: (number|null);
            algorithm?: (quorate.WitnessAlgorithm|null);
            contact?: (quorate.WitnessContact|null);
            grantedVotes?: (number|null);
            maxVotes?: (number|null);
            reason?: (string|null);
            leaseLeftMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.WitnessStatus.$Properties;
    }

    enum WitnessContact {
        WITNESS_CONTACT_UNSPECIFIED = 0,
        WITNESS_CONTACT_NONE = 1,
        WITNESS_CONTACT_ANSWERS = 2,
        WITNESS_CONTACT_SILENT = 3
    }

    interface ILinkStatus extends quorate.LinkStatus.$Properties {
    }

    class LinkStatus {
        constructor(properties?: quorate.LinkStatus.$Properties);
        $unknowns?: Uint8Array[];
        peer: string;
        link: number;
        address: string;
        up: boolean;
        since: number;
        static encode(message: quorate.LinkStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.LinkStatus & quorate.LinkStatus.$Shape;
    }

    namespace LinkStatus {
        interface $Properties {
            peer?: (string|null);
            link?: (number|null);
            address?: (string|null);
            up?: (boolean|null);
            since?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.LinkStatus.$Properties;
    }

    interface IKeyRotation extends quorate.KeyRotation.$Properties {
    }

    class KeyRotation {
        constructor(properties?: quorate.KeyRotation.$Properties);
        $unknowns?: Uint8Array[];
        waitingFor: string[];
        static encode(message: quorate.KeyRotation.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.KeyRotation & quorate.KeyRotation.$Shape;
    }

    namespace KeyRotation {
        interface $Properties {
            waitingFor?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.KeyRotation.$Properties;
    }

    interface IStallReport extends quorate.StallReport.$Properties {
    }

    class StallReport {
        constructor(properties?: quorate.StallReport.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        lateMs: number;
        time: number;
        tokenMs: number;
        suggestedTokenMs: number;
        static encode(message: quorate.StallReport.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.StallReport & quorate.StallReport.$Shape;
    }

    namespace StallReport {
        interface $Properties {
            node?: (string|null);
            lateMs?: (number|null);
            time?: (number|null);
            tokenMs?: (number|null);
            suggestedTokenMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.StallReport.$Properties;
    }

    interface IRevision extends quorate.Revision.$Properties {
    }

    class Revision {
        constructor(properties?: quorate.Revision.$Properties);
        $unknowns?: Uint8Array[];
        version?: (quorate.RevisionVersion.$Properties|null);
        author: string;
        time: number;
        comment: string;
        configuration?: (quorate.Configuration.$Properties|null);
        featureLevel?: (number|null);
        parent?: (quorate.RevisionVersion.$Properties|null);
        layout?: (quorate.MembershipConfig.$Properties|null);
        layoutBefore?: (quorate.MembershipConfig.$Properties|null);
        secrets?: (quorate.Secrets.$Properties|null);
        credentials?: (quorate.Credentials.$Properties|null);
        requestId?: (string|null);
        revertsParent?: (boolean|null);
        timing?: (quorate.Timing.$Properties|null);
        files?: (quorate.ManagedFiles.$Properties|null);
        static encode(message: quorate.Revision.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Revision & quorate.Revision.$Shape;
    }

    namespace Revision {
        interface $Properties {
            version?: (quorate.RevisionVersion.$Properties|null);
            author?: (string|null);
            time?: (number|null);
            comment?: (string|null);
            configuration?: (quorate.Configuration.$Properties|null);
            featureLevel?: (number|null);
            parent?: (quorate.RevisionVersion.$Properties|null);
            layout?: (quorate.MembershipConfig.$Properties|null);
            layoutBefore?: (quorate.MembershipConfig.$Properties|null);
            secrets?: (quorate.Secrets.$Properties|null);
            credentials?: (quorate.Credentials.$Properties|null);
            requestId?: (string|null);
            revertsParent?: (boolean|null);
            timing?: (quorate.Timing.$Properties|null);
            files?: (quorate.ManagedFiles.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          version?: quorate.RevisionVersion.$Shape|null;
          author?: string|null;
          time?: number|null;
          comment?: string|null;
          configuration?: quorate.Configuration.$Shape|null;
          featureLevel?: number|null;
          parent?: quorate.RevisionVersion.$Shape|null;
          layout?: quorate.MembershipConfig.$Shape|null;
          layoutBefore?: quorate.MembershipConfig.$Shape|null;
          secrets?: quorate.Secrets.$Shape|null;
          credentials?: quorate.Credentials.$Shape|null;
          requestId?: string|null;
          revertsParent?: boolean|null;
          timing?: quorate.Timing.$Shape|null;
          files?: quorate.ManagedFiles.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface ICredentials extends quorate.Credentials.$Properties {
    }

    class Credentials {
        constructor(properties?: quorate.Credentials.$Properties);
        $unknowns?: Uint8Array[];
        tokens: quorate.JoinTokenRecord.$Properties[];
        keys?: (quorate.ClusterKeys.$Properties|null);
        rotationRequested: boolean;
        excluded: string[];
        static encode(message: quorate.Credentials.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Credentials & quorate.Credentials.$Shape;
    }

    namespace Credentials {
        interface $Properties {
            tokens?: (quorate.JoinTokenRecord.$Properties[]|null);
            keys?: (quorate.ClusterKeys.$Properties|null);
            rotationRequested?: (boolean|null);
            excluded?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Credentials.$Properties;
    }

    interface IClusterKeys extends quorate.ClusterKeys.$Properties {
    }

    class ClusterKeys {
        constructor(properties?: quorate.ClusterKeys.$Properties);
        $unknowns?: Uint8Array[];
        current: string;
        next?: (string|null);
        previous?: (string|null);
        retired: string[];
        static encode(message: quorate.ClusterKeys.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ClusterKeys & quorate.ClusterKeys.$Shape;
    }

    namespace ClusterKeys {
        interface $Properties {
            current?: (string|null);
            next?: (string|null);
            previous?: (string|null);
            retired?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ClusterKeys.$Properties;
    }

    interface IJoinTokenRecord extends quorate.JoinTokenRecord.$Properties {
    }

    class JoinTokenRecord {
        constructor(properties?: quorate.JoinTokenRecord.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        author: string;
        expires: number;
        maxUses: number;
        usedBy: string[];
        secret: string;
        created: number;
        pending: string[];
        static encode(message: quorate.JoinTokenRecord.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JoinTokenRecord & quorate.JoinTokenRecord.$Shape;
    }

    namespace JoinTokenRecord {
        interface $Properties {
            id?: (string|null);
            author?: (string|null);
            expires?: (number|null);
            maxUses?: (number|null);
            usedBy?: (string[]|null);
            secret?: (string|null);
            created?: (number|null);
            pending?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.JoinTokenRecord.$Properties;
    }

    interface ISecrets extends quorate.Secrets.$Properties {
    }

    class Secrets {
        constructor(properties?: quorate.Secrets.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.SecretsEntry.$Properties[];
        static encode(message: quorate.Secrets.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Secrets & quorate.Secrets.$Shape;
    }

    namespace Secrets {
        interface $Properties {
            items?: (quorate.SecretsEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Secrets.$Properties;
    }

    interface ISecretsEntry extends quorate.SecretsEntry.$Properties {
    }

    class SecretsEntry {
        constructor(properties?: quorate.SecretsEntry.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        value: quorate.StringEntry.$Properties[];
        static encode(message: quorate.SecretsEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.SecretsEntry & quorate.SecretsEntry.$Shape;
    }

    namespace SecretsEntry {
        interface $Properties {
            name?: (string|null);
            value?: (quorate.StringEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.SecretsEntry.$Properties;
    }

    interface IConfiguration extends quorate.Configuration.$Properties {
    }

    class Configuration {
        constructor(properties?: quorate.Configuration.$Properties);
        $unknowns?: Uint8Array[];
        properties: quorate.StringEntry.$Properties[];
        nodes: quorate.NodeConfigEntry.$Properties[];
        resources: quorate.Resource.$Properties[];
        constraints: quorate.Constraint.$Properties[];
        fencingTopology: quorate.FencingLevel.$Properties[];
        rscDefaults: quorate.StringEntry.$Properties[];
        opDefaults: quorate.StringEntry.$Properties[];
        propertySets?: (quorate.AttributeSets.$Properties|null);
        rscDefaultSets?: (quorate.AttributeSets.$Properties|null);
        opDefaultSets?: (quorate.AttributeSets.$Properties|null);
        templates?: (quorate.Templates.$Properties|null);
        tags?: (quorate.Tags.$Properties|null);
        xmlNotes?: (quorate.XmlNotes.$Properties|null);
        alerts?: (quorate.Alerts.$Properties|null);
        aclRoles?: (quorate.AclRoles.$Properties|null);
        aclTargets?: (quorate.AclTargets.$Properties|null);
        static encode(message: quorate.Configuration.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Configuration & quorate.Configuration.$Shape;
    }

    namespace Configuration {
        interface $Properties {
            properties?: (quorate.StringEntry.$Properties[]|null);
            nodes?: (quorate.NodeConfigEntry.$Properties[]|null);
            resources?: (quorate.Resource.$Properties[]|null);
            constraints?: (quorate.Constraint.$Properties[]|null);
            fencingTopology?: (quorate.FencingLevel.$Properties[]|null);
            rscDefaults?: (quorate.StringEntry.$Properties[]|null);
            opDefaults?: (quorate.StringEntry.$Properties[]|null);
            propertySets?: (quorate.AttributeSets.$Properties|null);
            rscDefaultSets?: (quorate.AttributeSets.$Properties|null);
            opDefaultSets?: (quorate.AttributeSets.$Properties|null);
            templates?: (quorate.Templates.$Properties|null);
            tags?: (quorate.Tags.$Properties|null);
            xmlNotes?: (quorate.XmlNotes.$Properties|null);
            alerts?: (quorate.Alerts.$Properties|null);
            aclRoles?: (quorate.AclRoles.$Properties|null);
            aclTargets?: (quorate.AclTargets.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          properties?: quorate.StringEntry.$Shape[]|null;
          nodes?: quorate.NodeConfigEntry.$Shape[]|null;
          resources?: quorate.Resource.$Shape[]|null;
          constraints?: quorate.Constraint.$Shape[]|null;
          fencingTopology?: quorate.FencingLevel.$Shape[]|null;
          rscDefaults?: quorate.StringEntry.$Shape[]|null;
          opDefaults?: quorate.StringEntry.$Shape[]|null;
          propertySets?: quorate.AttributeSets.$Shape|null;
          rscDefaultSets?: quorate.AttributeSets.$Shape|null;
          opDefaultSets?: quorate.AttributeSets.$Shape|null;
          templates?: quorate.Templates.$Shape|null;
          tags?: quorate.Tags.$Shape|null;
          xmlNotes?: quorate.XmlNotes.$Shape|null;
          alerts?: quorate.Alerts.$Shape|null;
          aclRoles?: quorate.AclRoles.$Shape|null;
          aclTargets?: quorate.AclTargets.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface INodeConfigEntry extends quorate.NodeConfigEntry.$Properties {
    }

    class NodeConfigEntry {
        constructor(properties?: quorate.NodeConfigEntry.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        value?: (quorate.NodeConfig.$Properties|null);
        static encode(message: quorate.NodeConfigEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.NodeConfigEntry & quorate.NodeConfigEntry.$Shape;
    }

    namespace NodeConfigEntry {
        interface $Properties {
            name?: (string|null);
            value?: (quorate.NodeConfig.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          name?: string|null;
          value?: quorate.NodeConfig.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    enum NodeType {
        NODE_TYPE_UNSPECIFIED = 0,
        NODE_TYPE_MEMBER = 1,
        NODE_TYPE_REMOTE = 2
    }

    interface INodeConfig extends quorate.NodeConfig.$Properties {
    }

    class NodeConfig {
        constructor(properties?: quorate.NodeConfig.$Properties);
        $unknowns?: Uint8Array[];
        attributes: quorate.StringEntry.$Properties[];
        attributeSets?: (quorate.AttributeSets.$Properties|null);
        utilization?: (quorate.StringMap.$Properties|null);
        utilizationSets?: (quorate.AttributeSets.$Properties|null);
        type?: (quorate.NodeType|null);
        static encode(message: quorate.NodeConfig.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.NodeConfig & quorate.NodeConfig.$Shape;
    }

    namespace NodeConfig {
        interface $Properties {
            attributes?: (quorate.StringEntry.$Properties[]|null);
            attributeSets?: (quorate.AttributeSets.$Properties|null);
            utilization?: (quorate.StringMap.$Properties|null);
            utilizationSets?: (quorate.AttributeSets.$Properties|null);
            type?: (quorate.NodeType|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          attributes?: quorate.StringEntry.$Shape[]|null;
          attributeSets?: quorate.AttributeSets.$Shape|null;
          utilization?: quorate.StringMap.$Shape|null;
          utilizationSets?: quorate.AttributeSets.$Shape|null;
          type?: quorate.NodeType|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IFencingLevel extends quorate.FencingLevel.$Properties {
    }

    class FencingLevel {
        constructor(properties?: quorate.FencingLevel.$Properties);
        $unknowns?: Uint8Array[];
        target: string;
        index: number;
        devices: string[];
        id?: (string|null);
        targetPattern?: (string|null);
        targetAttribute?: (quorate.TargetAttribute.$Properties|null);
        static encode(message: quorate.FencingLevel.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FencingLevel & quorate.FencingLevel.$Shape;
    }

    namespace FencingLevel {
        interface $Properties {
            target?: (string|null);
            index?: (number|null);
            devices?: (string[]|null);
            id?: (string|null);
            targetPattern?: (string|null);
            targetAttribute?: (quorate.TargetAttribute.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FencingLevel.$Properties;
    }

    interface ITargetAttribute extends quorate.TargetAttribute.$Properties {
    }

    class TargetAttribute {
        constructor(properties?: quorate.TargetAttribute.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        value: string;
        static encode(message: quorate.TargetAttribute.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TargetAttribute & quorate.TargetAttribute.$Shape;
    }

    namespace TargetAttribute {
        interface $Properties {
            name?: (string|null);
            value?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TargetAttribute.$Properties;
    }

    interface ITags extends quorate.Tags.$Properties {
    }

    class Tags {
        constructor(properties?: quorate.Tags.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.Tag.$Properties[];
        static encode(message: quorate.Tags.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Tags & quorate.Tags.$Shape;
    }

    namespace Tags {
        interface $Properties {
            items?: (quorate.Tag.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Tags.$Properties;
    }

    interface ITag extends quorate.Tag.$Properties {
    }

    class Tag {
        constructor(properties?: quorate.Tag.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        members: string[];
        static encode(message: quorate.Tag.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Tag & quorate.Tag.$Shape;
    }

    namespace Tag {
        interface $Properties {
            id?: (string|null);
            members?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Tag.$Properties;
    }

    interface IAclRoles extends quorate.AclRoles.$Properties {
    }

    class AclRoles {
        constructor(properties?: quorate.AclRoles.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.AclRole.$Properties[];
        static encode(message: quorate.AclRoles.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AclRoles & quorate.AclRoles.$Shape;
    }

    namespace AclRoles {
        interface $Properties {
            items?: (quorate.AclRole.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.AclRoles.$Properties;
    }

    interface IAclRole extends quorate.AclRole.$Properties {
    }

    class AclRole {
        constructor(properties?: quorate.AclRole.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        permissions: string[];
        static encode(message: quorate.AclRole.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AclRole & quorate.AclRole.$Shape;
    }

    namespace AclRole {
        interface $Properties {
            id?: (string|null);
            permissions?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.AclRole.$Properties;
    }

    interface IAclTargets extends quorate.AclTargets.$Properties {
    }

    class AclTargets {
        constructor(properties?: quorate.AclTargets.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.AclTarget.$Properties[];
        static encode(message: quorate.AclTargets.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AclTargets & quorate.AclTargets.$Shape;
    }

    namespace AclTargets {
        interface $Properties {
            items?: (quorate.AclTarget.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.AclTargets.$Properties;
    }

    interface IAclTarget extends quorate.AclTarget.$Properties {
    }

    class AclTarget {
        constructor(properties?: quorate.AclTarget.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        roles: string[];
        static encode(message: quorate.AclTarget.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AclTarget & quorate.AclTarget.$Shape;
    }

    namespace AclTarget {
        interface $Properties {
            id?: (string|null);
            roles?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.AclTarget.$Properties;
    }

    interface IAlerts extends quorate.Alerts.$Properties {
    }

    class Alerts {
        constructor(properties?: quorate.Alerts.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.Alert.$Properties[];
        static encode(message: quorate.Alerts.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Alerts & quorate.Alerts.$Shape;
    }

    namespace Alerts {
        interface $Properties {
            items?: (quorate.Alert.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Alerts.$Properties;
    }

    interface IAlert extends quorate.Alert.$Properties {
    }

    class Alert {
        constructor(properties?: quorate.Alert.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        path: string;
        description?: (string|null);
        attributes: quorate.StringEntry.$Properties[];
        meta: quorate.StringEntry.$Properties[];
        select?: (quorate.AlertSubjects.$Properties|null);
        selectAttributes?: (quorate.NameList.$Properties|null);
        recipients: quorate.AlertRecipient.$Properties[];
        static encode(message: quorate.Alert.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Alert & quorate.Alert.$Shape;
    }

    namespace Alert {
        interface $Properties {
            id?: (string|null);
            path?: (string|null);
            description?: (string|null);
            attributes?: (quorate.StringEntry.$Properties[]|null);
            meta?: (quorate.StringEntry.$Properties[]|null);
            select?: (quorate.AlertSubjects.$Properties|null);
            selectAttributes?: (quorate.NameList.$Properties|null);
            recipients?: (quorate.AlertRecipient.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Alert.$Properties;
    }

    enum AlertSubject {
        ALERT_SUBJECT_UNSPECIFIED = 0,
        ALERT_SUBJECT_NODES = 1,
        ALERT_SUBJECT_FENCING = 2,
        ALERT_SUBJECT_RESOURCES = 3,
        ALERT_SUBJECT_ATTRIBUTES = 4
    }

    interface IAlertSubjects extends quorate.AlertSubjects.$Properties {
    }

    class AlertSubjects {
        constructor(properties?: quorate.AlertSubjects.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.AlertSubject[];
        static encode(message: quorate.AlertSubjects.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AlertSubjects & quorate.AlertSubjects.$Shape;
    }

    namespace AlertSubjects {
        interface $Properties {
            items?: (quorate.AlertSubject[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.AlertSubjects.$Properties;
    }

    interface IAlertRecipient extends quorate.AlertRecipient.$Properties {
    }

    class AlertRecipient {
        constructor(properties?: quorate.AlertRecipient.$Properties);
        $unknowns?: Uint8Array[];
        id?: (string|null);
        value: string;
        description?: (string|null);
        attributes: quorate.StringEntry.$Properties[];
        meta: quorate.StringEntry.$Properties[];
        static encode(message: quorate.AlertRecipient.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AlertRecipient & quorate.AlertRecipient.$Shape;
    }

    namespace AlertRecipient {
        interface $Properties {
            id?: (string|null);
            value?: (string|null);
            description?: (string|null);
            attributes?: (quorate.StringEntry.$Properties[]|null);
            meta?: (quorate.StringEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.AlertRecipient.$Properties;
    }

    interface IXmlNotes extends quorate.XmlNotes.$Properties {
    }

    class XmlNotes {
        constructor(properties?: quorate.XmlNotes.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.XmlNote.$Properties[];
        static encode(message: quorate.XmlNotes.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.XmlNotes & quorate.XmlNotes.$Shape;
    }

    namespace XmlNotes {
        interface $Properties {
            items?: (quorate.XmlNote.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.XmlNotes.$Properties;
    }

    interface IXmlNote extends quorate.XmlNote.$Properties {
    }

    class XmlNote {
        constructor(properties?: quorate.XmlNote.$Properties);
        $unknowns?: Uint8Array[];
        path: string;
        attributes?: (quorate.XmlAttributeNotes.$Properties|null);
        children?: (quorate.XmlChildNotes.$Properties|null);
        without?: (quorate.XmlChildNotes.$Properties|null);
        static encode(message: quorate.XmlNote.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.XmlNote & quorate.XmlNote.$Shape;
    }

    namespace XmlNote {
        interface $Properties {
            path?: (string|null);
            attributes?: (quorate.XmlAttributeNotes.$Properties|null);
            children?: (quorate.XmlChildNotes.$Properties|null);
            without?: (quorate.XmlChildNotes.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.XmlNote.$Properties;
    }

    interface IXmlAttributeNotes extends quorate.XmlAttributeNotes.$Properties {
    }

    class XmlAttributeNotes {
        constructor(properties?: quorate.XmlAttributeNotes.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.XmlAttributeNote.$Properties[];
        static encode(message: quorate.XmlAttributeNotes.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.XmlAttributeNotes & quorate.XmlAttributeNotes.$Shape;
    }

    namespace XmlAttributeNotes {
        interface $Properties {
            items?: (quorate.XmlAttributeNote.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.XmlAttributeNotes.$Properties;
    }

    interface IXmlAttributeNote extends quorate.XmlAttributeNote.$Properties {
    }

    class XmlAttributeNote {
        constructor(properties?: quorate.XmlAttributeNote.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        ours?: (string|null);
        written?: (string|null);
        static encode(message: quorate.XmlAttributeNote.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.XmlAttributeNote & quorate.XmlAttributeNote.$Shape;
    }

    namespace XmlAttributeNote {
        interface $Properties {
            name?: (string|null);
            ours?: (string|null);
            written?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.XmlAttributeNote.$Properties;
    }

    interface IXmlChildNotes extends quorate.XmlChildNotes.$Properties {
    }

    class XmlChildNotes {
        constructor(properties?: quorate.XmlChildNotes.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.XmlChildNote.$Properties[];
        static encode(message: quorate.XmlChildNotes.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.XmlChildNotes & quorate.XmlChildNotes.$Shape;
    }

    namespace XmlChildNotes {
        interface $Properties {
            items?: (quorate.XmlChildNote.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.XmlChildNotes.$Properties;
    }

    interface IXmlChildNote extends quorate.XmlChildNote.$Properties {
    }

    class XmlChildNote {
        constructor(properties?: quorate.XmlChildNote.$Properties);
        $unknowns?: Uint8Array[];
        key: string;
        xml?: (string|null);
        static encode(message: quorate.XmlChildNote.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.XmlChildNote & quorate.XmlChildNote.$Shape;
    }

    namespace XmlChildNote {
        interface $Properties {
            key?: (string|null);
            xml?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.XmlChildNote.$Properties;
    }

    interface IConstraint extends quorate.Constraint.$Properties {
    }

    class Constraint {
        constructor(properties?: quorate.Constraint.$Properties);
        $unknowns?: Uint8Array[];
        location?: (quorate.LocationConstraint.$Properties|null);
        colocation?: (quorate.ColocationConstraint.$Properties|null);
        order?: (quorate.OrderConstraint.$Properties|null);
        locationRule?: (quorate.LocationRuleConstraint.$Properties|null);
        colocationSet?: (quorate.ColocationSetConstraint.$Properties|null);
        orderSet?: (quorate.OrderSetConstraint.$Properties|null);
        ticket?: (quorate.TicketConstraint.$Properties|null);
        kind?: ("location"|"colocation"|"order"|"locationRule"|"colocationSet"|"orderSet"|"ticket");
        static encode(message: quorate.Constraint.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Constraint & quorate.Constraint.$Shape;
    }

    namespace Constraint {
        interface $Properties {
            location?: (quorate.LocationConstraint.$Properties|null);
            colocation?: (quorate.ColocationConstraint.$Properties|null);
            order?: (quorate.OrderConstraint.$Properties|null);
            locationRule?: (quorate.LocationRuleConstraint.$Properties|null);
            colocationSet?: (quorate.ColocationSetConstraint.$Properties|null);
            orderSet?: (quorate.OrderSetConstraint.$Properties|null);
            ticket?: (quorate.TicketConstraint.$Properties|null);
            kind?: ("location"|"colocation"|"order"|"locationRule"|"colocationSet"|"orderSet"|"ticket");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          location?: quorate.LocationConstraint.$Shape|null;
          colocation?: quorate.ColocationConstraint.$Shape|null;
          order?: quorate.OrderConstraint.$Shape|null;
          locationRule?: quorate.LocationRuleConstraint.$Shape|null;
          colocationSet?: quorate.ColocationSetConstraint.$Shape|null;
          orderSet?: quorate.OrderSetConstraint.$Shape|null;
          ticket?: quorate.TicketConstraint.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; location?: null; colocation?: null; order?: null; locationRule?: null; colocationSet?: null; orderSet?: null; ticket?: null }|{ kind?: "location"; location: quorate.LocationConstraint.$Shape; colocation?: null; order?: null; locationRule?: null; colocationSet?: null; orderSet?: null; ticket?: null }|{ kind?: "colocation"; location?: null; colocation: quorate.ColocationConstraint.$Shape; order?: null; locationRule?: null; colocationSet?: null; orderSet?: null; ticket?: null }|{ kind?: "order"; location?: null; colocation?: null; order: quorate.OrderConstraint.$Shape; locationRule?: null; colocationSet?: null; orderSet?: null; ticket?: null }|{ kind?: "locationRule"; location?: null; colocation?: null; order?: null; locationRule: quorate.LocationRuleConstraint.$Shape; colocationSet?: null; orderSet?: null; ticket?: null }|{ kind?: "colocationSet"; location?: null; colocation?: null; order?: null; locationRule?: null; colocationSet: quorate.ColocationSetConstraint.$Shape; orderSet?: null; ticket?: null }|{ kind?: "orderSet"; location?: null; colocation?: null; order?: null; locationRule?: null; colocationSet?: null; orderSet: quorate.OrderSetConstraint.$Shape; ticket?: null }|{ kind?: "ticket"; location?: null; colocation?: null; order?: null; locationRule?: null; colocationSet?: null; orderSet?: null; ticket: quorate.TicketConstraint.$Shape })
        );
    }

    enum ResourceDiscovery {
        RESOURCE_DISCOVERY_UNSPECIFIED = 0,
        RESOURCE_DISCOVERY_ALWAYS = 1,
        RESOURCE_DISCOVERY_NEVER = 2,
        RESOURCE_DISCOVERY_EXCLUSIVE = 3
    }

    interface ILocationConstraint extends quorate.LocationConstraint.$Properties {
    }

    class LocationConstraint {
        constructor(properties?: quorate.LocationConstraint.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        resource: string;
        node: string;
        score: number;
        role?: (quorate.Role|null);
        until?: (string|null);
        discovery?: (quorate.ResourceDiscovery|null);
        static encode(message: quorate.LocationConstraint.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.LocationConstraint & quorate.LocationConstraint.$Shape;
    }

    namespace LocationConstraint {
        interface $Properties {
            id?: (string|null);
            resource?: (string|null);
            node?: (string|null);
            score?: (number|null);
            role?: (quorate.Role|null);
            until?: (string|null);
            discovery?: (quorate.ResourceDiscovery|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.LocationConstraint.$Properties;
    }

    interface ILocationRuleConstraint extends quorate.LocationRuleConstraint.$Properties {
    }

    class LocationRuleConstraint {
        constructor(properties?: quorate.LocationRuleConstraint.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        of?: (quorate.LocationSubject.$Properties|null);
        node?: (string|null);
        score?: (number|null);
        rules: quorate.Rule.$Properties[];
        role?: (quorate.Role|null);
        discovery?: (quorate.ResourceDiscovery|null);
        lifetime?: (quorate.Rule.$Properties|null);
        static encode(message: quorate.LocationRuleConstraint.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.LocationRuleConstraint & quorate.LocationRuleConstraint.$Shape;
    }

    namespace LocationRuleConstraint {
        interface $Properties {
            id?: (string|null);
            of?: (quorate.LocationSubject.$Properties|null);
            node?: (string|null);
            score?: (number|null);
            rules?: (quorate.Rule.$Properties[]|null);
            role?: (quorate.Role|null);
            discovery?: (quorate.ResourceDiscovery|null);
            lifetime?: (quorate.Rule.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          id?: string|null;
          of?: quorate.LocationSubject.$Shape|null;
          node?: string|null;
          score?: number|null;
          rules?: quorate.Rule.$Shape[]|null;
          role?: quorate.Role|null;
          discovery?: quorate.ResourceDiscovery|null;
          lifetime?: quorate.Rule.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface ILocationSubject extends quorate.LocationSubject.$Properties {
    }

    class LocationSubject {
        constructor(properties?: quorate.LocationSubject.$Properties);
        $unknowns?: Uint8Array[];
        resource?: (quorate.OneResource.$Properties|null);
        pattern?: (quorate.ResourcePattern.$Properties|null);
        sets?: (quorate.ListedSets.$Properties|null);
        kind?: ("resource"|"pattern"|"sets");
        static encode(message: quorate.LocationSubject.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.LocationSubject & quorate.LocationSubject.$Shape;
    }

    namespace LocationSubject {
        interface $Properties {
            resource?: (quorate.OneResource.$Properties|null);
            pattern?: (quorate.ResourcePattern.$Properties|null);
            sets?: (quorate.ListedSets.$Properties|null);
            kind?: ("resource"|"pattern"|"sets");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          resource?: quorate.OneResource.$Shape|null;
          pattern?: quorate.ResourcePattern.$Shape|null;
          sets?: quorate.ListedSets.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; resource?: null; pattern?: null; sets?: null }|{ kind?: "resource"; resource: quorate.OneResource.$Shape; pattern?: null; sets?: null }|{ kind?: "pattern"; resource?: null; pattern: quorate.ResourcePattern.$Shape; sets?: null }|{ kind?: "sets"; resource?: null; pattern?: null; sets: quorate.ListedSets.$Shape })
        );
    }

    interface IOneResource extends quorate.OneResource.$Properties {
    }

    class OneResource {
        constructor(properties?: quorate.OneResource.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        static encode(message: quorate.OneResource.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OneResource & quorate.OneResource.$Shape;
    }

    namespace OneResource {
        interface $Properties {
            id?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OneResource.$Properties;
    }

    interface IResourcePattern extends quorate.ResourcePattern.$Properties {
    }

    class ResourcePattern {
        constructor(properties?: quorate.ResourcePattern.$Properties);
        $unknowns?: Uint8Array[];
        pattern: string;
        static encode(message: quorate.ResourcePattern.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ResourcePattern & quorate.ResourcePattern.$Shape;
    }

    namespace ResourcePattern {
        interface $Properties {
            pattern?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ResourcePattern.$Properties;
    }

    interface IListedSets extends quorate.ListedSets.$Properties {
    }

    class ListedSets {
        constructor(properties?: quorate.ListedSets.$Properties);
        $unknowns?: Uint8Array[];
        sets: quorate.ResourceSet.$Properties[];
        static encode(message: quorate.ListedSets.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ListedSets & quorate.ListedSets.$Shape;
    }

    namespace ListedSets {
        interface $Properties {
            sets?: (quorate.ResourceSet.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ListedSets.$Properties;
    }

    enum SetOrdering {
        SET_ORDERING_UNSPECIFIED = 0,
        SET_ORDERING_GROUP = 1,
        SET_ORDERING_LISTED = 2
    }

    interface IResourceSet extends quorate.ResourceSet.$Properties {
    }

    class ResourceSet {
        constructor(properties?: quorate.ResourceSet.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        members: string[];
        sequential?: (boolean|null);
        requireAll?: (boolean|null);
        ordering?: (quorate.SetOrdering|null);
        action?: (quorate.OrderAction|null);
        role?: (quorate.Role|null);
        score?: (number|null);
        kind?: (quorate.OrderKind|null);
        static encode(message: quorate.ResourceSet.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ResourceSet & quorate.ResourceSet.$Shape;
    }

    namespace ResourceSet {
        interface $Properties {
            id?: (string|null);
            members?: (string[]|null);
            sequential?: (boolean|null);
            requireAll?: (boolean|null);
            ordering?: (quorate.SetOrdering|null);
            action?: (quorate.OrderAction|null);
            role?: (quorate.Role|null);
            score?: (number|null);
            kind?: (quorate.OrderKind|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ResourceSet.$Properties;
    }

    interface IColocationSetConstraint extends quorate.ColocationSetConstraint.$Properties {
    }

    class ColocationSetConstraint {
        constructor(properties?: quorate.ColocationSetConstraint.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        score: number;
        sets: quorate.ResourceSet.$Properties[];
        nodeAttribute?: (string|null);
        influence?: (boolean|null);
        static encode(message: quorate.ColocationSetConstraint.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ColocationSetConstraint & quorate.ColocationSetConstraint.$Shape;
    }

    namespace ColocationSetConstraint {
        interface $Properties {
            id?: (string|null);
            score?: (number|null);
            sets?: (quorate.ResourceSet.$Properties[]|null);
            nodeAttribute?: (string|null);
            influence?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ColocationSetConstraint.$Properties;
    }

    interface IOrderSetConstraint extends quorate.OrderSetConstraint.$Properties {
    }

    class OrderSetConstraint {
        constructor(properties?: quorate.OrderSetConstraint.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        orderKind: quorate.OrderKind;
        symmetrical: boolean;
        sets: quorate.ResourceSet.$Properties[];
        static encode(message: quorate.OrderSetConstraint.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OrderSetConstraint & quorate.OrderSetConstraint.$Shape;
    }

    namespace OrderSetConstraint {
        interface $Properties {
            id?: (string|null);
            orderKind?: (quorate.OrderKind|null);
            symmetrical?: (boolean|null);
            sets?: (quorate.ResourceSet.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OrderSetConstraint.$Properties;
    }

    enum LossPolicy {
        LOSS_POLICY_UNSPECIFIED = 0,
        LOSS_POLICY_FENCE = 1,
        LOSS_POLICY_STOP = 2,
        LOSS_POLICY_FREEZE = 3,
        LOSS_POLICY_DEMOTE = 4
    }

    interface ITicketConstraint extends quorate.TicketConstraint.$Properties {
    }

    class TicketConstraint {
        constructor(properties?: quorate.TicketConstraint.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        ticket: string;
        resource?: (string|null);
        role?: (quorate.Role|null);
        sets?: (quorate.ResourceSets.$Properties|null);
        lossPolicy?: (quorate.LossPolicy|null);
        static encode(message: quorate.TicketConstraint.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TicketConstraint & quorate.TicketConstraint.$Shape;
    }

    namespace TicketConstraint {
        interface $Properties {
            id?: (string|null);
            ticket?: (string|null);
            resource?: (string|null);
            role?: (quorate.Role|null);
            sets?: (quorate.ResourceSets.$Properties|null);
            lossPolicy?: (quorate.LossPolicy|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TicketConstraint.$Properties;
    }

    interface IColocationConstraint extends quorate.ColocationConstraint.$Properties {
    }

    class ColocationConstraint {
        constructor(properties?: quorate.ColocationConstraint.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        score: number;
        resource: string;
        role?: (quorate.Role|null);
        with: string;
        withRole?: (quorate.Role|null);
        nodeAttribute?: (string|null);
        influence?: (boolean|null);
        lifetime?: (quorate.Rule.$Properties|null);
        static encode(message: quorate.ColocationConstraint.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ColocationConstraint & quorate.ColocationConstraint.$Shape;
    }

    namespace ColocationConstraint {
        interface $Properties {
            id?: (string|null);
            score?: (number|null);
            resource?: (string|null);
            role?: (quorate.Role|null);
            "with"?: (string|null);
            withRole?: (quorate.Role|null);
            nodeAttribute?: (string|null);
            influence?: (boolean|null);
            lifetime?: (quorate.Rule.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          id?: string|null;
          score?: number|null;
          resource?: string|null;
          role?: quorate.Role|null;
          "with"?: string|null;
          withRole?: quorate.Role|null;
          nodeAttribute?: string|null;
          influence?: boolean|null;
          lifetime?: quorate.Rule.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    enum OrderKind {
        ORDER_KIND_UNSPECIFIED = 0,
        ORDER_KIND_MANDATORY = 1,
        ORDER_KIND_OPTIONAL = 2,
        ORDER_KIND_SERIALIZE = 3
    }

    enum OrderAction {
        ORDER_ACTION_UNSPECIFIED = 0,
        ORDER_ACTION_START = 1,
        ORDER_ACTION_STOP = 2,
        ORDER_ACTION_PROMOTE = 3,
        ORDER_ACTION_DEMOTE = 4
    }

    interface IOrderConstraint extends quorate.OrderConstraint.$Properties {
    }

    class OrderConstraint {
        constructor(properties?: quorate.OrderConstraint.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        orderKind: quorate.OrderKind;
        first: string;
        firstAction: quorate.OrderAction;
        then: string;
        thenAction: quorate.OrderAction;
        symmetrical: boolean;
        requireAll?: (boolean|null);
        static encode(message: quorate.OrderConstraint.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OrderConstraint & quorate.OrderConstraint.$Shape;
    }

    namespace OrderConstraint {
        interface $Properties {
            id?: (string|null);
            orderKind?: (quorate.OrderKind|null);
            first?: (string|null);
            firstAction?: (quorate.OrderAction|null);
            then?: (string|null);
            thenAction?: (quorate.OrderAction|null);
            symmetrical?: (boolean|null);
            requireAll?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OrderConstraint.$Properties;
    }

    interface IResourceSets extends quorate.ResourceSets.$Properties {
    }

    class ResourceSets {
        constructor(properties?: quorate.ResourceSets.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.ResourceSet.$Properties[];
        static encode(message: quorate.ResourceSets.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ResourceSets & quorate.ResourceSets.$Shape;
    }

    namespace ResourceSets {
        interface $Properties {
            items?: (quorate.ResourceSet.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ResourceSets.$Properties;
    }

    interface IAttributeSets extends quorate.AttributeSets.$Properties {
    }

    class AttributeSets {
        constructor(properties?: quorate.AttributeSets.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.AttributeSet.$Properties[];
        static encode(message: quorate.AttributeSets.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AttributeSets & quorate.AttributeSets.$Shape;
    }

    namespace AttributeSets {
        interface $Properties {
            items?: (quorate.AttributeSet.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          items?: quorate.AttributeSet.$Shape[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IAttributeSet extends quorate.AttributeSet.$Properties {
    }

    class AttributeSet {
        constructor(properties?: quorate.AttributeSet.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        score: number;
        rule?: (quorate.Rule.$Properties|null);
        values: quorate.StringEntry.$Properties[];
        static encode(message: quorate.AttributeSet.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AttributeSet & quorate.AttributeSet.$Shape;
    }

    namespace AttributeSet {
        interface $Properties {
            id?: (string|null);
            score?: (number|null);
            rule?: (quorate.Rule.$Properties|null);
            values?: (quorate.StringEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          id?: string|null;
          score?: number|null;
          rule?: quorate.Rule.$Shape|null;
          values?: quorate.StringEntry.$Shape[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    enum RuleBoolean {
        RULE_BOOLEAN_UNSPECIFIED = 0,
        RULE_BOOLEAN_AND = 1,
        RULE_BOOLEAN_OR = 2
    }

    interface IRule extends quorate.Rule.$Properties {
    }

    class Rule {
        constructor(properties?: quorate.Rule.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        boolean: quorate.RuleBoolean;
        score?: (number|null);
        scoreAttribute?: (string|null);
        role?: (quorate.Role|null);
        conditions: quorate.Condition.$Properties[];
        static encode(message: quorate.Rule.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Rule & quorate.Rule.$Shape;
    }

    namespace Rule {
        interface $Properties {
            id?: (string|null);
            boolean?: (quorate.RuleBoolean|null);
            score?: (number|null);
            scoreAttribute?: (string|null);
            role?: (quorate.Role|null);
            conditions?: (quorate.Condition.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          id?: string|null;
          boolean?: quorate.RuleBoolean|null;
          score?: number|null;
          scoreAttribute?: string|null;
          role?: quorate.Role|null;
          conditions?: quorate.Condition.$Shape[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface ICondition extends quorate.Condition.$Properties {
    }

    class Condition {
        constructor(properties?: quorate.Condition.$Properties);
        $unknowns?: Uint8Array[];
        rule?: (quorate.Rule.$Properties|null);
        attribute?: (quorate.AttributeCondition.$Properties|null);
        date?: (quorate.DateCondition.$Properties|null);
        resource?: (quorate.ResourceCondition.$Properties|null);
        operation?: (quorate.OperationCondition.$Properties|null);
        kind?: ("rule"|"attribute"|"date"|"resource"|"operation");
        static encode(message: quorate.Condition.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Condition & quorate.Condition.$Shape;
    }

    namespace Condition {
        interface $Properties {
            rule?: (quorate.Rule.$Properties|null);
            attribute?: (quorate.AttributeCondition.$Properties|null);
            date?: (quorate.DateCondition.$Properties|null);
            resource?: (quorate.ResourceCondition.$Properties|null);
            operation?: (quorate.OperationCondition.$Properties|null);
            kind?: ("rule"|"attribute"|"date"|"resource"|"operation");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          rule?: quorate.Rule.$Shape|null;
          attribute?: quorate.AttributeCondition.$Shape|null;
          date?: quorate.DateCondition.$Shape|null;
          resource?: quorate.ResourceCondition.$Shape|null;
          operation?: quorate.OperationCondition.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; rule?: null; attribute?: null; date?: null; resource?: null; operation?: null }|{ kind?: "rule"; rule: quorate.Rule.$Shape; attribute?: null; date?: null; resource?: null; operation?: null }|{ kind?: "attribute"; rule?: null; attribute: quorate.AttributeCondition.$Shape; date?: null; resource?: null; operation?: null }|{ kind?: "date"; rule?: null; attribute?: null; date: quorate.DateCondition.$Shape; resource?: null; operation?: null }|{ kind?: "resource"; rule?: null; attribute?: null; date?: null; resource: quorate.ResourceCondition.$Shape; operation?: null }|{ kind?: "operation"; rule?: null; attribute?: null; date?: null; resource?: null; operation: quorate.OperationCondition.$Shape })
        );
    }

    enum AttributeComparison {
        ATTRIBUTE_COMPARISON_UNSPECIFIED = 0,
        ATTRIBUTE_COMPARISON_LT = 1,
        ATTRIBUTE_COMPARISON_GT = 2,
        ATTRIBUTE_COMPARISON_LTE = 3,
        ATTRIBUTE_COMPARISON_GTE = 4,
        ATTRIBUTE_COMPARISON_EQ = 5,
        ATTRIBUTE_COMPARISON_NE = 6,
        ATTRIBUTE_COMPARISON_DEFINED = 7,
        ATTRIBUTE_COMPARISON_NOT_DEFINED = 8
    }

    enum AttributeType {
        ATTRIBUTE_TYPE_UNSPECIFIED = 0,
        ATTRIBUTE_TYPE_STRING = 1,
        ATTRIBUTE_TYPE_INTEGER = 2,
        ATTRIBUTE_TYPE_NUMBER = 3,
        ATTRIBUTE_TYPE_VERSION = 4
    }

    enum ValueSource {
        VALUE_SOURCE_UNSPECIFIED = 0,
        VALUE_SOURCE_LITERAL = 1,
        VALUE_SOURCE_PARAM = 2,
        VALUE_SOURCE_META = 3
    }

    interface IAttributeCondition extends quorate.AttributeCondition.$Properties {
    }

    class AttributeCondition {
        constructor(properties?: quorate.AttributeCondition.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        attribute: string;
        operation: quorate.AttributeComparison;
        type?: (quorate.AttributeType|null);
        value?: (string|null);
        valueSource?: (quorate.ValueSource|null);
        static encode(message: quorate.AttributeCondition.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AttributeCondition & quorate.AttributeCondition.$Shape;
    }

    namespace AttributeCondition {
        interface $Properties {
            id?: (string|null);
            attribute?: (string|null);
            operation?: (quorate.AttributeComparison|null);
            type?: (quorate.AttributeType|null);
            value?: (string|null);
            valueSource?: (quorate.ValueSource|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.AttributeCondition.$Properties;
    }

    enum DateComparison {
        DATE_COMPARISON_UNSPECIFIED = 0,
        DATE_COMPARISON_GT = 1,
        DATE_COMPARISON_LT = 2,
        DATE_COMPARISON_IN_RANGE = 3,
        DATE_COMPARISON_DATE_SPEC = 4
    }

    interface IDateCondition extends quorate.DateCondition.$Properties {
    }

    class DateCondition {
        constructor(properties?: quorate.DateCondition.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        operation: quorate.DateComparison;
        start?: (string|null);
        end?: (string|null);
        duration?: (quorate.StringMap.$Properties|null);
        spec?: (quorate.StringMap.$Properties|null);
        static encode(message: quorate.DateCondition.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.DateCondition & quorate.DateCondition.$Shape;
    }

    namespace DateCondition {
        interface $Properties {
            id?: (string|null);
            operation?: (quorate.DateComparison|null);
            start?: (string|null);
            end?: (string|null);
            duration?: (quorate.StringMap.$Properties|null);
            spec?: (quorate.StringMap.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.DateCondition.$Properties;
    }

    interface IResourceCondition extends quorate.ResourceCondition.$Properties {
    }

    class ResourceCondition {
        constructor(properties?: quorate.ResourceCondition.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        class?: (string|null);
        provider?: (string|null);
        type?: (string|null);
        static encode(message: quorate.ResourceCondition.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ResourceCondition & quorate.ResourceCondition.$Shape;
    }

    namespace ResourceCondition {
        interface $Properties {
            id?: (string|null);
            "class"?: (string|null);
            provider?: (string|null);
            type?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ResourceCondition.$Properties;
    }

    interface IOperationCondition extends quorate.OperationCondition.$Properties {
    }

    class OperationCondition {
        constructor(properties?: quorate.OperationCondition.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        name: string;
        interval?: (number|null);
        static encode(message: quorate.OperationCondition.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OperationCondition & quorate.OperationCondition.$Shape;
    }

    namespace OperationCondition {
        interface $Properties {
            id?: (string|null);
            name?: (string|null);
            interval?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OperationCondition.$Properties;
    }

    enum AgentClass {
        AGENT_CLASS_UNSPECIFIED = 0,
        AGENT_CLASS_OCF = 1,
        AGENT_CLASS_STONITH = 2,
        AGENT_CLASS_SYSTEMD = 3,
        AGENT_CLASS_LSB = 4,
        AGENT_CLASS_SERVICE = 5
    }

    interface IAgentName extends quorate.AgentName.$Properties {
    }

    class AgentName {
        constructor(properties?: quorate.AgentName.$Properties);
        $unknowns?: Uint8Array[];
        class: quorate.AgentClass;
        provider?: (string|null);
        type: string;
        static encode(message: quorate.AgentName.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AgentName & quorate.AgentName.$Shape;
    }

    namespace AgentName {
        interface $Properties {
            "class"?: (quorate.AgentClass|null);
            provider?: (string|null);
            type?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.AgentName.$Properties;
    }

    interface IOperationConfig extends quorate.OperationConfig.$Properties {
    }

    class OperationConfig {
        constructor(properties?: quorate.OperationConfig.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        interval: number;
        options: quorate.StringEntry.$Properties[];
        id?: (string|null);
        paramSets?: (quorate.AttributeSets.$Properties|null);
        metaSets?: (quorate.AttributeSets.$Properties|null);
        static encode(message: quorate.OperationConfig.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OperationConfig & quorate.OperationConfig.$Shape;
    }

    namespace OperationConfig {
        interface $Properties {
            name?: (string|null);
            interval?: (number|null);
            options?: (quorate.StringEntry.$Properties[]|null);
            id?: (string|null);
            paramSets?: (quorate.AttributeSets.$Properties|null);
            metaSets?: (quorate.AttributeSets.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          name?: string|null;
          interval?: number|null;
          options?: quorate.StringEntry.$Shape[]|null;
          id?: string|null;
          paramSets?: quorate.AttributeSets.$Shape|null;
          metaSets?: quorate.AttributeSets.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IResource extends quorate.Resource.$Properties {
    }

    class Resource {
        constructor(properties?: quorate.Resource.$Properties);
        $unknowns?: Uint8Array[];
        primitive?: (quorate.Primitive.$Properties|null);
        group?: (quorate.Group.$Properties|null);
        clone?: (quorate.Clone.$Properties|null);
        kind?: ("primitive"|"group"|"clone");
        static encode(message: quorate.Resource.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Resource & quorate.Resource.$Shape;
    }

    namespace Resource {
        interface $Properties {
            primitive?: (quorate.Primitive.$Properties|null);
            group?: (quorate.Group.$Properties|null);
            clone?: (quorate.Clone.$Properties|null);
            kind?: ("primitive"|"group"|"clone");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          primitive?: quorate.Primitive.$Shape|null;
          group?: quorate.Group.$Shape|null;
          clone?: quorate.Clone.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; primitive?: null; group?: null; clone?: null }|{ kind?: "primitive"; primitive: quorate.Primitive.$Shape; group?: null; clone?: null }|{ kind?: "group"; primitive?: null; group: quorate.Group.$Shape; clone?: null }|{ kind?: "clone"; primitive?: null; group?: null; clone: quorate.Clone.$Shape })
        );
    }

    interface IPrimitive extends quorate.Primitive.$Properties {
    }

    class Primitive {
        constructor(properties?: quorate.Primitive.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        agent?: (quorate.AgentName.$Properties|null);
        params: quorate.StringEntry.$Properties[];
        meta: quorate.StringEntry.$Properties[];
        operations: quorate.OperationConfig.$Properties[];
        description?: (string|null);
        template?: (string|null);
        paramSets?: (quorate.AttributeSets.$Properties|null);
        metaSets?: (quorate.AttributeSets.$Properties|null);
        utilization?: (quorate.StringMap.$Properties|null);
        utilizationSets?: (quorate.AttributeSets.$Properties|null);
        static encode(message: quorate.Primitive.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Primitive & quorate.Primitive.$Shape;
    }

    namespace Primitive {
        interface $Properties {
            id?: (string|null);
            agent?: (quorate.AgentName.$Properties|null);
            params?: (quorate.StringEntry.$Properties[]|null);
            meta?: (quorate.StringEntry.$Properties[]|null);
            operations?: (quorate.OperationConfig.$Properties[]|null);
            description?: (string|null);
            template?: (string|null);
            paramSets?: (quorate.AttributeSets.$Properties|null);
            metaSets?: (quorate.AttributeSets.$Properties|null);
            utilization?: (quorate.StringMap.$Properties|null);
            utilizationSets?: (quorate.AttributeSets.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          id?: string|null;
          agent?: quorate.AgentName.$Shape|null;
          params?: quorate.StringEntry.$Shape[]|null;
          meta?: quorate.StringEntry.$Shape[]|null;
          operations?: quorate.OperationConfig.$Shape[]|null;
          description?: string|null;
          template?: string|null;
          paramSets?: quorate.AttributeSets.$Shape|null;
          metaSets?: quorate.AttributeSets.$Shape|null;
          utilization?: quorate.StringMap.$Shape|null;
          utilizationSets?: quorate.AttributeSets.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IGroup extends quorate.Group.$Properties {
    }

    class Group {
        constructor(properties?: quorate.Group.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        members: quorate.Primitive.$Properties[];
        meta: quorate.StringEntry.$Properties[];
        description?: (string|null);
        params?: (quorate.StringMap.$Properties|null);
        paramSets?: (quorate.AttributeSets.$Properties|null);
        metaSets?: (quorate.AttributeSets.$Properties|null);
        static encode(message: quorate.Group.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Group & quorate.Group.$Shape;
    }

    namespace Group {
        interface $Properties {
            id?: (string|null);
            members?: (quorate.Primitive.$Properties[]|null);
            meta?: (quorate.StringEntry.$Properties[]|null);
            description?: (string|null);
            params?: (quorate.StringMap.$Properties|null);
            paramSets?: (quorate.AttributeSets.$Properties|null);
            metaSets?: (quorate.AttributeSets.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          id?: string|null;
          members?: quorate.Primitive.$Shape[]|null;
          meta?: quorate.StringEntry.$Shape[]|null;
          description?: string|null;
          params?: quorate.StringMap.$Shape|null;
          paramSets?: quorate.AttributeSets.$Shape|null;
          metaSets?: quorate.AttributeSets.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IClone extends quorate.Clone.$Properties {
    }

    class Clone {
        constructor(properties?: quorate.Clone.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        child?: (quorate.CloneChild.$Properties|null);
        meta: quorate.StringEntry.$Properties[];
        description?: (string|null);
        params?: (quorate.StringMap.$Properties|null);
        paramSets?: (quorate.AttributeSets.$Properties|null);
        metaSets?: (quorate.AttributeSets.$Properties|null);
        static encode(message: quorate.Clone.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Clone & quorate.Clone.$Shape;
    }

    namespace Clone {
        interface $Properties {
            id?: (string|null);
            child?: (quorate.CloneChild.$Properties|null);
            meta?: (quorate.StringEntry.$Properties[]|null);
            description?: (string|null);
            params?: (quorate.StringMap.$Properties|null);
            paramSets?: (quorate.AttributeSets.$Properties|null);
            metaSets?: (quorate.AttributeSets.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          id?: string|null;
          child?: quorate.CloneChild.$Shape|null;
          meta?: quorate.StringEntry.$Shape[]|null;
          description?: string|null;
          params?: quorate.StringMap.$Shape|null;
          paramSets?: quorate.AttributeSets.$Shape|null;
          metaSets?: quorate.AttributeSets.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface ICloneChild extends quorate.CloneChild.$Properties {
    }

    class CloneChild {
        constructor(properties?: quorate.CloneChild.$Properties);
        $unknowns?: Uint8Array[];
        primitive?: (quorate.Primitive.$Properties|null);
        group?: (quorate.Group.$Properties|null);
        kind?: ("primitive"|"group");
        static encode(message: quorate.CloneChild.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.CloneChild & quorate.CloneChild.$Shape;
    }

    namespace CloneChild {
        interface $Properties {
            primitive?: (quorate.Primitive.$Properties|null);
            group?: (quorate.Group.$Properties|null);
            kind?: ("primitive"|"group");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          primitive?: quorate.Primitive.$Shape|null;
          group?: quorate.Group.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; primitive?: null; group?: null }|{ kind?: "primitive"; primitive: quorate.Primitive.$Shape; group?: null }|{ kind?: "group"; primitive?: null; group: quorate.Group.$Shape })
        );
    }

    interface ITemplate extends quorate.Template.$Properties {
    }

    class Template {
        constructor(properties?: quorate.Template.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        agent?: (quorate.AgentName.$Properties|null);
        params: quorate.StringEntry.$Properties[];
        meta: quorate.StringEntry.$Properties[];
        operations: quorate.OperationConfig.$Properties[];
        description?: (string|null);
        paramSets?: (quorate.AttributeSets.$Properties|null);
        metaSets?: (quorate.AttributeSets.$Properties|null);
        utilization?: (quorate.StringMap.$Properties|null);
        utilizationSets?: (quorate.AttributeSets.$Properties|null);
        static encode(message: quorate.Template.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Template & quorate.Template.$Shape;
    }

    namespace Template {
        interface $Properties {
            id?: (string|null);
            agent?: (quorate.AgentName.$Properties|null);
            params?: (quorate.StringEntry.$Properties[]|null);
            meta?: (quorate.StringEntry.$Properties[]|null);
            operations?: (quorate.OperationConfig.$Properties[]|null);
            description?: (string|null);
            paramSets?: (quorate.AttributeSets.$Properties|null);
            metaSets?: (quorate.AttributeSets.$Properties|null);
            utilization?: (quorate.StringMap.$Properties|null);
            utilizationSets?: (quorate.AttributeSets.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          id?: string|null;
          agent?: quorate.AgentName.$Shape|null;
          params?: quorate.StringEntry.$Shape[]|null;
          meta?: quorate.StringEntry.$Shape[]|null;
          operations?: quorate.OperationConfig.$Shape[]|null;
          description?: string|null;
          paramSets?: quorate.AttributeSets.$Shape|null;
          metaSets?: quorate.AttributeSets.$Shape|null;
          utilization?: quorate.StringMap.$Shape|null;
          utilizationSets?: quorate.AttributeSets.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface ITemplates extends quorate.Templates.$Properties {
    }

    class Templates {
        constructor(properties?: quorate.Templates.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.Template.$Properties[];
        static encode(message: quorate.Templates.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Templates & quorate.Templates.$Shape;
    }

    namespace Templates {
        interface $Properties {
            items?: (quorate.Template.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          items?: quorate.Template.$Shape[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IClusterStatus extends quorate.ClusterStatus.$Properties {
    }

    class ClusterStatus {
        constructor(properties?: quorate.ClusterStatus.$Properties);
        $unknowns?: Uint8Array[];
        nodes: quorate.NodeStatusEntry.$Properties[];
        fencing: quorate.FencingRecord.$Properties[];
        oneShotRequests: quorate.OneShotRequest.$Properties[];
        requestIds?: (quorate.RequestIds.$Properties|null);
        quorum?: (quorate.QuorumStatus.$Properties|null);
        leases?: (quorate.LeaseStatus.$Properties|null);
        schedulerError?: (string|null);
        tickets?: (quorate.Tickets.$Properties|null);
        static encode(message: quorate.ClusterStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ClusterStatus & quorate.ClusterStatus.$Shape;
    }

    namespace ClusterStatus {
        interface $Properties {
            nodes?: (quorate.NodeStatusEntry.$Properties[]|null);
            fencing?: (quorate.FencingRecord.$Properties[]|null);
            oneShotRequests?: (quorate.OneShotRequest.$Properties[]|null);
            requestIds?: (quorate.RequestIds.$Properties|null);
            quorum?: (quorate.QuorumStatus.$Properties|null);
            leases?: (quorate.LeaseStatus.$Properties|null);
            schedulerError?: (string|null);
            tickets?: (quorate.Tickets.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          nodes?: quorate.NodeStatusEntry.$Shape[]|null;
          fencing?: quorate.FencingRecord.$Shape[]|null;
          oneShotRequests?: quorate.OneShotRequest.$Shape[]|null;
          requestIds?: quorate.RequestIds.$Shape|null;
          quorum?: quorate.QuorumStatus.$Shape|null;
          leases?: quorate.LeaseStatus.$Shape|null;
          schedulerError?: string|null;
          tickets?: quorate.Tickets.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface ITickets extends quorate.Tickets.$Properties {
    }

    class Tickets {
        constructor(properties?: quorate.Tickets.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.TicketStatusEntry.$Properties[];
        static encode(message: quorate.Tickets.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Tickets & quorate.Tickets.$Shape;
    }

    namespace Tickets {
        interface $Properties {
            items?: (quorate.TicketStatusEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Tickets.$Properties;
    }

    interface ITicketStatusEntry extends quorate.TicketStatusEntry.$Properties {
    }

    class TicketStatusEntry {
        constructor(properties?: quorate.TicketStatusEntry.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        value?: (quorate.TicketStatus.$Properties|null);
        static encode(message: quorate.TicketStatusEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TicketStatusEntry & quorate.TicketStatusEntry.$Shape;
    }

    namespace TicketStatusEntry {
        interface $Properties {
            name?: (string|null);
            value?: (quorate.TicketStatus.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TicketStatusEntry.$Properties;
    }

    interface ITicketStatus extends quorate.TicketStatus.$Properties {
    }

    class TicketStatus {
        constructor(properties?: quorate.TicketStatus.$Properties);
        $unknowns?: Uint8Array[];
        granted: boolean;
        standby: boolean;
        lastGranted?: (number|null);
        attributes: quorate.StringEntry.$Properties[];
        grantId?: (string|null);
        arbitration?: (quorate.TicketArbitration.$Properties|null);
        static encode(message: quorate.TicketStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TicketStatus & quorate.TicketStatus.$Shape;
    }

    namespace TicketStatus {
        interface $Properties {
            granted?: (boolean|null);
            standby?: (boolean|null);
            lastGranted?: (number|null);
            attributes?: (quorate.StringEntry.$Properties[]|null);
            grantId?: (string|null);
            arbitration?: (quorate.TicketArbitration.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TicketStatus.$Properties;
    }

    interface ITicketArbitration extends quorate.TicketArbitration.$Properties {
    }

    class TicketArbitration {
        constructor(properties?: quorate.TicketArbitration.$Properties);
        $unknowns?: Uint8Array[];
        holder?: (string|null);
        phase: string;
        until?: (number|null);
        problem?: (string|null);
        target?: (string|null);
        waitMs?: (number|null);
        sites?: (quorate.NameList.$Properties|null);
        static encode(message: quorate.TicketArbitration.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TicketArbitration & quorate.TicketArbitration.$Shape;
    }

    namespace TicketArbitration {
        interface $Properties {
            holder?: (string|null);
            phase?: (string|null);
            until?: (number|null);
            problem?: (string|null);
            target?: (string|null);
            waitMs?: (number|null);
            sites?: (quorate.NameList.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TicketArbitration.$Properties;
    }

    interface ISchedulerHealth extends quorate.SchedulerHealth.$Properties {
    }

    class SchedulerHealth {
        constructor(properties?: quorate.SchedulerHealth.$Properties);
        $unknowns?: Uint8Array[];
        error?: (string|null);
        static encode(message: quorate.SchedulerHealth.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.SchedulerHealth & quorate.SchedulerHealth.$Shape;
    }

    namespace SchedulerHealth {
        interface $Properties {
            error?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.SchedulerHealth.$Properties;
    }

    interface ILeaseStatus extends quorate.LeaseStatus.$Properties {
    }

    class LeaseStatus {
        constructor(properties?: quorate.LeaseStatus.$Properties);
        $unknowns?: Uint8Array[];
        expired: boolean;
        until: number;
        static encode(message: quorate.LeaseStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.LeaseStatus & quorate.LeaseStatus.$Shape;
    }

    namespace LeaseStatus {
        interface $Properties {
            expired?: (boolean|null);
            until?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.LeaseStatus.$Properties;
    }

    interface IQuorumStatus extends quorate.QuorumStatus.$Properties {
    }

    class QuorumStatus {
        constructor(properties?: quorate.QuorumStatus.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        quorate: boolean;
        votes: number;
        expected: number;
        requiredVotes: number;
        note: string;
        static encode(message: quorate.QuorumStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.QuorumStatus & quorate.QuorumStatus.$Shape;
    }

    namespace QuorumStatus {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            quorate?: (boolean|null);
            votes?: (number|null);
            expected?: (number|null);
            requiredVotes?: (number|null);
            note?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.QuorumStatus.$Properties;
    }

    interface INodeStatusEntry extends quorate.NodeStatusEntry.$Properties {
    }

    class NodeStatusEntry {
        constructor(properties?: quorate.NodeStatusEntry.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        value?: (quorate.NodeStatus.$Properties|null);
        static encode(message: quorate.NodeStatusEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.NodeStatusEntry & quorate.NodeStatusEntry.$Shape;
    }

    namespace NodeStatusEntry {
        interface $Properties {
            name?: (string|null);
            value?: (quorate.NodeStatus.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.NodeStatusEntry.$Properties;
    }

    enum NodeState {
        NODE_STATE_UNSPECIFIED = 0,
        NODE_STATE_UNSEEN = 1,
        NODE_STATE_JOINING = 2,
        NODE_STATE_MEMBER = 3,
        NODE_STATE_LOST = 4,
        NODE_STATE_FENCED = 5,
        NODE_STATE_LEFT = 6
    }

    interface INodeStatus extends quorate.NodeStatus.$Properties {
    }

    class NodeStatus {
        constructor(properties?: quorate.NodeStatus.$Properties);
        $unknowns?: Uint8Array[];
        state: quorate.NodeState;
        incarnation: number;
        epoch: number;
        attributes: quorate.StringEntry.$Properties[];
        operations: quorate.OperationRecordEntry.$Properties[];
        wasQuorate?: (boolean|null);
        requestIds?: (quorate.RequestIds.$Properties|null);
        awaited?: (quorate.RestartGrace.$Properties|null);
        watchdogMs?: (number|null);
        restartTimeoutMs?: (number|null);
        static encode(message: quorate.NodeStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.NodeStatus & quorate.NodeStatus.$Shape;
    }

    namespace NodeStatus {
        interface $Properties {
            state?: (quorate.NodeState|null);
            incarnation?: (number|null);
            epoch?: (number|null);
            attributes?: (quorate.StringEntry.$Properties[]|null);
            operations?: (quorate.OperationRecordEntry.$Properties[]|null);
            wasQuorate?: (boolean|null);
            requestIds?: (quorate.RequestIds.$Properties|null);
            awaited?: (quorate.RestartGrace.$Properties|null);
            watchdogMs?: (number|null);
            restartTimeoutMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.NodeStatus.$Properties;
    }

    interface IRestartGrace extends quorate.RestartGrace.$Properties {
    }

    class RestartGrace {
        constructor(properties?: quorate.RestartGrace.$Properties);
        $unknowns?: Uint8Array[];
        since: number;
        until: number;
        static encode(message: quorate.RestartGrace.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RestartGrace & quorate.RestartGrace.$Shape;
    }

    namespace RestartGrace {
        interface $Properties {
            since?: (number|null);
            until?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RestartGrace.$Properties;
    }

    interface IOperationRecordEntry extends quorate.OperationRecordEntry.$Properties {
    }

    class OperationRecordEntry {
        constructor(properties?: quorate.OperationRecordEntry.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        value?: (quorate.OperationRecord.$Properties|null);
        static encode(message: quorate.OperationRecordEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OperationRecordEntry & quorate.OperationRecordEntry.$Shape;
    }

    namespace OperationRecordEntry {
        interface $Properties {
            name?: (string|null);
            value?: (quorate.OperationRecord.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OperationRecordEntry.$Properties;
    }

    enum OperationOutcome {
        OPERATION_OUTCOME_UNSPECIFIED = 0,
        OPERATION_OUTCOME_PENDING = 1,
        OPERATION_OUTCOME_COMPLETE = 2,
        OPERATION_OUTCOME_TIMED_OUT = 3,
        OPERATION_OUTCOME_NOT_RUN = 4
    }

    interface IOperationRecord extends quorate.OperationRecord.$Properties {
    }

    class OperationRecord {
        constructor(properties?: quorate.OperationRecord.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        agent?: (quorate.AgentName.$Properties|null);
        operation: string;
        interval: number;
        callId: number;
        outcome: quorate.OperationOutcome;
        rc: number;
        expectedRc: number;
        exitReason: string;
        lastRcChange: number;
        execMs: number;
        queueMs: number;
        digest: string;
        restartDigest?: (string|null);
        restartNames?: (quorate.NameList.$Properties|null);
        migrateSource?: (string|null);
        migrateTarget?: (string|null);
        notReady?: (boolean|null);
        static encode(message: quorate.OperationRecord.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OperationRecord & quorate.OperationRecord.$Shape;
    }

    namespace OperationRecord {
        interface $Properties {
            resource?: (string|null);
            agent?: (quorate.AgentName.$Properties|null);
            operation?: (string|null);
            interval?: (number|null);
            callId?: (number|null);
            outcome?: (quorate.OperationOutcome|null);
            rc?: (number|null);
            expectedRc?: (number|null);
            exitReason?: (string|null);
            lastRcChange?: (number|null);
            execMs?: (number|null);
            queueMs?: (number|null);
            digest?: (string|null);
            restartDigest?: (string|null);
            restartNames?: (quorate.NameList.$Properties|null);
            migrateSource?: (string|null);
            migrateTarget?: (string|null);
            notReady?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OperationRecord.$Properties;
    }

    enum FencingAction {
        FENCING_ACTION_UNSPECIFIED = 0,
        FENCING_ACTION_REBOOT = 1,
        FENCING_ACTION_OFF = 2,
        FENCING_ACTION_ON = 3
    }

    enum FencingState {
        FENCING_STATE_UNSPECIFIED = 0,
        FENCING_STATE_PENDING = 1,
        FENCING_STATE_SUCCEEDED = 2,
        FENCING_STATE_FAILED = 3
    }

    interface IFencingRecord extends quorate.FencingRecord.$Properties {
    }

    class FencingRecord {
        constructor(properties?: quorate.FencingRecord.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        target: string;
        action: quorate.FencingAction;
        origin: string;
        delegate: string;
        device: string;
        state: quorate.FencingState;
        reason: string;
        time: number;
        progress: string;
        until?: (number|null);
        seen?: (boolean|null);
        tookMs?: (number|null);
        static encode(message: quorate.FencingRecord.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FencingRecord & quorate.FencingRecord.$Shape;
    }

    namespace FencingRecord {
        interface $Properties {
            id?: (string|null);
            target?: (string|null);
            action?: (quorate.FencingAction|null);
            origin?: (string|null);
            delegate?: (string|null);
            device?: (string|null);
            state?: (quorate.FencingState|null);
            reason?: (string|null);
            time?: (number|null);
            progress?: (string|null);
            until?: (number|null);
            seen?: (boolean|null);
            tookMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FencingRecord.$Properties;
    }

    interface IOneShotRequest extends quorate.OneShotRequest.$Properties {
    }

    class OneShotRequest {
        constructor(properties?: quorate.OneShotRequest.$Properties);
        $unknowns?: Uint8Array[];
        move?: (quorate.OneShotMove.$Properties|null);
        restart?: (quorate.OneShotRestart.$Properties|null);
        fence?: (quorate.OneShotFence.$Properties|null);
        kind?: ("move"|"restart"|"fence");
        static encode(message: quorate.OneShotRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OneShotRequest & quorate.OneShotRequest.$Shape;
    }

    namespace OneShotRequest {
        interface $Properties {
            move?: (quorate.OneShotMove.$Properties|null);
            restart?: (quorate.OneShotRestart.$Properties|null);
            fence?: (quorate.OneShotFence.$Properties|null);
            kind?: ("move"|"restart"|"fence");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          move?: quorate.OneShotMove.$Shape|null;
          restart?: quorate.OneShotRestart.$Shape|null;
          fence?: quorate.OneShotFence.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; move?: null; restart?: null; fence?: null }|{ kind?: "move"; move: quorate.OneShotMove.$Shape; restart?: null; fence?: null }|{ kind?: "restart"; move?: null; restart: quorate.OneShotRestart.$Shape; fence?: null }|{ kind?: "fence"; move?: null; restart?: null; fence: quorate.OneShotFence.$Shape })
        );
    }

    interface IOneShotMove extends quorate.OneShotMove.$Properties {
    }

    class OneShotMove {
        constructor(properties?: quorate.OneShotMove.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        to?: (string|null);
        from?: (string|null);
        static encode(message: quorate.OneShotMove.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OneShotMove & quorate.OneShotMove.$Shape;
    }

    namespace OneShotMove {
        interface $Properties {
            resource?: (string|null);
            to?: (string|null);
            from?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OneShotMove.$Properties;
    }

    interface IOneShotRestart extends quorate.OneShotRestart.$Properties {
    }

    class OneShotRestart {
        constructor(properties?: quorate.OneShotRestart.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        after: quorate.NumberEntry.$Properties[];
        static encode(message: quorate.OneShotRestart.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OneShotRestart & quorate.OneShotRestart.$Shape;
    }

    namespace OneShotRestart {
        interface $Properties {
            resource?: (string|null);
            after?: (quorate.NumberEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OneShotRestart.$Properties;
    }

    interface IOneShotFence extends quorate.OneShotFence.$Properties {
    }

    class OneShotFence {
        constructor(properties?: quorate.OneShotFence.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        action?: (quorate.FencingAction|null);
        static encode(message: quorate.OneShotFence.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OneShotFence & quorate.OneShotFence.$Shape;
    }

    namespace OneShotFence {
        interface $Properties {
            node?: (string|null);
            action?: (quorate.FencingAction|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OneShotFence.$Properties;
    }

    interface IRequestIds extends quorate.RequestIds.$Properties {
    }

    class RequestIds {
        constructor(properties?: quorate.RequestIds.$Properties);
        $unknowns?: Uint8Array[];
        items: string[];
        static encode(message: quorate.RequestIds.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RequestIds & quorate.RequestIds.$Shape;
    }

    namespace RequestIds {
        interface $Properties {
            items?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RequestIds.$Properties;
    }

    interface IEntryId extends quorate.EntryId.$Properties {
    }

    class EntryId {
        constructor(properties?: quorate.EntryId.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        number: number;
        static encode(message: quorate.EntryId.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.EntryId & quorate.EntryId.$Shape;
    }

    namespace EntryId {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            number?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.EntryId.$Properties;
    }

    interface IJournalEntry extends quorate.JournalEntry.$Properties {
    }

    class JournalEntry {
        constructor(properties?: quorate.JournalEntry.$Properties);
        $unknowns?: Uint8Array[];
        id?: (quorate.EntryId.$Properties|null);
        time: number;
        node: string;
        cause?: (quorate.EntryId.$Properties|null);
        event?: (quorate.JournalEvent.$Properties|null);
        static encode(message: quorate.JournalEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JournalEntry & quorate.JournalEntry.$Shape;
    }

    namespace JournalEntry {
        interface $Properties {
            id?: (quorate.EntryId.$Properties|null);
            time?: (number|null);
            node?: (string|null);
            cause?: (quorate.EntryId.$Properties|null);
            event?: (quorate.JournalEvent.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          id?: quorate.EntryId.$Shape|null;
          time?: number|null;
          node?: string|null;
          cause?: quorate.EntryId.$Shape|null;
          event?: quorate.JournalEvent.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IJournalNote extends quorate.JournalNote.$Properties {
    }

    class JournalNote {
        constructor(properties?: quorate.JournalNote.$Properties);
        $unknowns?: Uint8Array[];
        time: number;
        node: string;
        event?: (quorate.JournalEvent.$Properties|null);
        static encode(message: quorate.JournalNote.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JournalNote & quorate.JournalNote.$Shape;
    }

    namespace JournalNote {
        interface $Properties {
            time?: (number|null);
            node?: (string|null);
            event?: (quorate.JournalEvent.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          time?: number|null;
          node?: string|null;
          event?: quorate.JournalEvent.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IJournalSpan extends quorate.JournalSpan.$Properties {
    }

    class JournalSpan {
        constructor(properties?: quorate.JournalSpan.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        first: number;
        last: number;
        static encode(message: quorate.JournalSpan.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JournalSpan & quorate.JournalSpan.$Shape;
    }

    namespace JournalSpan {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            first?: (number|null);
            last?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.JournalSpan.$Properties;
    }

    interface IJournalEvent extends quorate.JournalEvent.$Properties {
    }

    class JournalEvent {
        constructor(properties?: quorate.JournalEvent.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewEvent.$Properties|null);
        quorum?: (quorate.QuorumEvent.$Properties|null);
        decided?: (quorate.DecidedEvent.$Properties|null);
        ordered?: (quorate.OrderedEvent.$Properties|null);
        operation?: (quorate.OperationEvent.$Properties|null);
        transitionEnded?: (quorate.TransitionEndedEvent.$Properties|null);
        revision?: (quorate.RevisionEvent.$Properties|null);
        fencing?: (quorate.FencingEvent.$Properties|null);
        command?: (quorate.CommandEvent.$Properties|null);
        stall?: (quorate.StallEvent.$Properties|null);
        disk?: (quorate.DiskEvent.$Properties|null);
        link?: (quorate.LinkEvent.$Properties|null);
        stopping?: (quorate.StoppingEvent.$Properties|null);
        awaited?: (quorate.AwaitedEvent.$Properties|null);
        repair?: (quorate.RepairEvent.$Properties|null);
        scheduler?: (quorate.SchedulerHealth.$Properties|null);
        fault?: (quorate.FaultEvent.$Properties|null);
        retry?: (quorate.RetryEvent.$Properties|null);
        rollout?: (quorate.RolloutEvent.$Properties|null);
        kind?: ("view"|"quorum"|"decided"|"ordered"|"operation"|"transitionEnded"|"revision"|"fencing"|"command"|"stall"|"disk"|"link"|"stopping"|"awaited"|"repair"|"scheduler"|"fault"|"retry"|"rollout");
        static encode(message: quorate.JournalEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JournalEvent & quorate.JournalEvent.$Shape;
    }

    namespace JournalEvent {
        interface $Properties {
            view?: (quorate.ViewEvent.$Properties|null);
            quorum?: (quorate.QuorumEvent.$Properties|null);
            decided?: (quorate.DecidedEvent.$Properties|null);
            ordered?: (quorate.OrderedEvent.$Properties|null);
            operation?: (quorate.OperationEvent.$Properties|null);
            transitionEnded?: (quorate.TransitionEndedEvent.$Properties|null);
            revision?: (quorate.RevisionEvent.$Properties|null);
            fencing?: (quorate.FencingEvent.$Properties|null);
            command?: (quorate.CommandEvent.$Properties|null);
            stall?: (quorate.StallEvent.$Properties|null);
            disk?: (quorate.DiskEvent.$Properties|null);
            link?: (quorate.LinkEvent.$Properties|null);
            stopping?: (quorate.StoppingEvent.$Properties|null);
            awaited?: (quorate.AwaitedEvent.$Properties|null);
            repair?: (quorate.RepairEvent.$Properties|null);
            scheduler?: (quorate.SchedulerHealth.$Properties|null);
            fault?: (quorate.FaultEvent.$Properties|null);
            retry?: (quorate.RetryEvent.$Properties|null);
            rollout?: (quorate.RolloutEvent.$Properties|null);
            kind?: ("view"|"quorum"|"decided"|"ordered"|"operation"|"transitionEnded"|"revision"|"fencing"|"command"|"stall"|"disk"|"link"|"stopping"|"awaited"|"repair"|"scheduler"|"fault"|"retry"|"rollout");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          view?: quorate.ViewEvent.$Shape|null;
          quorum?: quorate.QuorumEvent.$Shape|null;
          decided?: quorate.DecidedEvent.$Shape|null;
          ordered?: quorate.OrderedEvent.$Shape|null;
          operation?: quorate.OperationEvent.$Shape|null;
          transitionEnded?: quorate.TransitionEndedEvent.$Shape|null;
          revision?: quorate.RevisionEvent.$Shape|null;
          fencing?: quorate.FencingEvent.$Shape|null;
          command?: quorate.CommandEvent.$Shape|null;
          stall?: quorate.StallEvent.$Shape|null;
          disk?: quorate.DiskEvent.$Shape|null;
          link?: quorate.LinkEvent.$Shape|null;
          stopping?: quorate.StoppingEvent.$Shape|null;
          awaited?: quorate.AwaitedEvent.$Shape|null;
          repair?: quorate.RepairEvent.$Shape|null;
          scheduler?: quorate.SchedulerHealth.$Shape|null;
          fault?: quorate.FaultEvent.$Shape|null;
          retry?: quorate.RetryEvent.$Shape|null;
          rollout?: quorate.RolloutEvent.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "view"; view: quorate.ViewEvent.$Shape; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "quorum"; view?: null; quorum: quorate.QuorumEvent.$Shape; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "decided"; view?: null; quorum?: null; decided: quorate.DecidedEvent.$Shape; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "ordered"; view?: null; quorum?: null; decided?: null; ordered: quorate.OrderedEvent.$Shape; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "operation"; view?: null; quorum?: null; decided?: null; ordered?: null; operation: quorate.OperationEvent.$Shape; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "transitionEnded"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded: quorate.TransitionEndedEvent.$Shape; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "revision"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision: quorate.RevisionEvent.$Shape; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "fencing"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing: quorate.FencingEvent.$Shape; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "command"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command: quorate.CommandEvent.$Shape; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "stall"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall: quorate.StallEvent.$Shape; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "disk"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk: quorate.DiskEvent.$Shape; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "link"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link: quorate.LinkEvent.$Shape; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "stopping"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping: quorate.StoppingEvent.$Shape; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "awaited"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited: quorate.AwaitedEvent.$Shape; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "repair"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair: quorate.RepairEvent.$Shape; scheduler?: null; fault?: null; retry?: null; rollout?: null }|{ kind?: "scheduler"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler: quorate.SchedulerHealth.$Shape; fault?: null; retry?: null; rollout?: null }|{ kind?: "fault"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault: quorate.FaultEvent.$Shape; retry?: null; rollout?: null }|{ kind?: "retry"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry: quorate.RetryEvent.$Shape; rollout?: null }|{ kind?: "rollout"; view?: null; quorum?: null; decided?: null; ordered?: null; operation?: null; transitionEnded?: null; revision?: null; fencing?: null; command?: null; stall?: null; disk?: null; link?: null; stopping?: null; awaited?: null; repair?: null; scheduler?: null; fault?: null; retry?: null; rollout: quorate.RolloutEvent.$Shape })
        );
    }

    interface IRolloutEvent extends quorate.RolloutEvent.$Properties {
    }

    class RolloutEvent {
        constructor(properties?: quorate.RolloutEvent.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        step: quorate.RolloutStep;
        paths: string[];
        node?: (string|null);
        reason: string;
        static encode(message: quorate.RolloutEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RolloutEvent & quorate.RolloutEvent.$Shape;
    }

    namespace RolloutEvent {
        interface $Properties {
            id?: (string|null);
            step?: (quorate.RolloutStep|null);
            paths?: (string[]|null);
            node?: (string|null);
            reason?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RolloutEvent.$Properties;
    }

    interface IViewEvent extends quorate.ViewEvent.$Properties {
    }

    class ViewEvent {
        constructor(properties?: quorate.ViewEvent.$Properties);
        $unknowns?: Uint8Array[];
        members: string[];
        joined: string[];
        lost: string[];
        left: string[];
        silentMs?: (number|null);
        static encode(message: quorate.ViewEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ViewEvent & quorate.ViewEvent.$Shape;
    }

    namespace ViewEvent {
        interface $Properties {
            members?: (string[]|null);
            joined?: (string[]|null);
            lost?: (string[]|null);
            left?: (string[]|null);
            silentMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ViewEvent.$Properties;
    }

    interface IQuorumEvent extends quorate.QuorumEvent.$Properties {
    }

    class QuorumEvent {
        constructor(properties?: quorate.QuorumEvent.$Properties);
        $unknowns?: Uint8Array[];
        quorate: boolean;
        note: string;
        static encode(message: quorate.QuorumEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.QuorumEvent & quorate.QuorumEvent.$Shape;
    }

    namespace QuorumEvent {
        interface $Properties {
            quorate?: (boolean|null);
            note?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.QuorumEvent.$Properties;
    }

    interface IDecidedEvent extends quorate.DecidedEvent.$Properties {
    }

    class DecidedEvent {
        constructor(properties?: quorate.DecidedEvent.$Properties);
        $unknowns?: Uint8Array[];
        transition: number;
        why: string;
        summary: quorate.SummaryLine.$Properties[];
        more: number;
        leasesExpiredAt?: (number|null);
        static encode(message: quorate.DecidedEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.DecidedEvent & quorate.DecidedEvent.$Shape;
    }

    namespace DecidedEvent {
        interface $Properties {
            transition?: (number|null);
            why?: (string|null);
            summary?: (quorate.SummaryLine.$Properties[]|null);
            more?: (number|null);
            leasesExpiredAt?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          transition?: number|null;
          why?: string|null;
          summary?: quorate.SummaryLine.$Shape[]|null;
          more?: number|null;
          leasesExpiredAt?: number|null;
          $unknowns?: Uint8Array[];
        };
    }

    enum Change {
        CHANGE_UNSPECIFIED = 0,
        CHANGE_FENCE = 1,
        CHANGE_START = 2,
        CHANGE_STOP = 3,
        CHANGE_MOVE = 4,
        CHANGE_RESTART = 5,
        CHANGE_RECOVER = 6,
        CHANGE_PROMOTE = 7,
        CHANGE_DEMOTE = 8,
        CHANGE_LEAVE = 9,
        CHANGE_MIGRATE = 10,
        CHANGE_RELOAD = 11,
        CHANGE_UNFENCE = 12
    }

    interface ISummaryLine extends quorate.SummaryLine.$Properties {
    }

    class SummaryLine {
        constructor(properties?: quorate.SummaryLine.$Properties);
        $unknowns?: Uint8Array[];
        change: quorate.Change;
        subject: string;
        from?: (string|null);
        to?: (string|null);
        because: quorate.Reason.$Properties[];
        static encode(message: quorate.SummaryLine.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.SummaryLine & quorate.SummaryLine.$Shape;
    }

    namespace SummaryLine {
        interface $Properties {
            change?: (quorate.Change|null);
            subject?: (string|null);
            from?: (string|null);
            to?: (string|null);
            because?: (quorate.Reason.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          change?: quorate.Change|null;
          subject?: string|null;
          from?: string|null;
          to?: string|null;
          because?: quorate.Reason.$Shape[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IReason extends quorate.Reason.$Properties {
    }

    class Reason {
        constructor(properties?: quorate.Reason.$Properties);
        $unknowns?: Uint8Array[];
        highestScore?: (quorate.ReasonDetails.$Properties|null);
        nodeUnavailable?: (quorate.ReasonDetails.$Properties|null);
        constraint?: (quorate.ReasonDetails.$Properties|null);
        stickiness?: (quorate.ReasonDetails.$Properties|null);
        failures?: (quorate.ReasonDetails.$Properties|null);
        noNode?: (quorate.ReasonDetails.$Properties|null);
        operationFailed?: (quorate.ReasonDetails.$Properties|null);
        unclean?: (quorate.ReasonDetails.$Properties|null);
        option?: (quorate.ReasonDetails.$Properties|null);
        requested?: (quorate.ReasonDetails.$Properties|null);
        follows?: (quorate.ReasonDetails.$Properties|null);
        followed?: (quorate.ReasonDetails.$Properties|null);
        handsOff?: (quorate.ReasonDetails.$Properties|null);
        orphan?: (quorate.ReasonDetails.$Properties|null);
        enoughCopies?: (quorate.ReasonDetails.$Properties|null);
        nodeFull?: (quorate.ReasonDetails.$Properties|null);
        copyStays?: (quorate.ReasonDetails.$Properties|null);
        order?: (quorate.ReasonDetails.$Properties|null);
        severalActive?: (quorate.ReasonDetails.$Properties|null);
        parametersChanged?: (quorate.ReasonDetails.$Properties|null);
        interrupted?: (quorate.ReasonDetails.$Properties|null);
        waitsForFencing?: (quorate.ReasonDetails.$Properties|null);
        waitsForNode?: (quorate.ReasonDetails.$Properties|null);
        noQuorum?: (quorate.ReasonDetails.$Properties|null);
        noFenceDevice?: (quorate.ReasonDetails.$Properties|null);
        unknown?: (quorate.ReasonDetails.$Properties|null);
        unwatched?: (quorate.ReasonDetails.$Properties|null);
        notWanted?: (quorate.ReasonDetails.$Properties|null);
        alike?: (quorate.ReasonDetails.$Properties|null);
        onlyNode?: (quorate.ReasonDetails.$Properties|null);
        ticket?: (quorate.ReasonDetails.$Properties|null);
        nodeHealth?: (quorate.ReasonDetails.$Properties|null);
        shutdownLock?: (quorate.ReasonDetails.$Properties|null);
        notExclusive?: (quorate.ReasonDetails.$Properties|null);
        remoteNode?: (quorate.ReasonDetails.$Properties|null);
        noCapacity?: (quorate.ReasonDetails.$Properties|null);
        promotionScore?: (quorate.ReasonDetails.$Properties|null);
        promoted?: (quorate.ReasonDetails.$Properties|null);
        wouldReturn?: (quorate.ReasonDetails.$Properties|null);
        waitsForLease?: (quorate.ReasonDetails.$Properties|null);
        kind?: ("highestScore"|"nodeUnavailable"|"constraint"|"stickiness"|"failures"|"noNode"|"operationFailed"|"unclean"|"option"|"requested"|"follows"|"followed"|"handsOff"|"orphan"|"enoughCopies"|"nodeFull"|"copyStays"|"order"|"severalActive"|"parametersChanged"|"interrupted"|"waitsForFencing"|"waitsForNode"|"noQuorum"|"noFenceDevice"|"unknown"|"unwatched"|"notWanted"|"alike"|"onlyNode"|"ticket"|"nodeHealth"|"shutdownLock"|"notExclusive"|"remoteNode"|"noCapacity"|"promotionScore"|"promoted"|"wouldReturn"|"waitsForLease");
        static encode(message: quorate.Reason.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Reason & quorate.Reason.$Shape;
    }

    namespace Reason {
        interface $Properties {
            highestScore?: (quorate.ReasonDetails.$Properties|null);
            nodeUnavailable?: (quorate.ReasonDetails.$Properties|null);
            constraint?: (quorate.ReasonDetails.$Properties|null);
            stickiness?: (quorate.ReasonDetails.$Properties|null);
            failures?: (quorate.ReasonDetails.$Properties|null);
            noNode?: (quorate.ReasonDetails.$Properties|null);
            operationFailed?: (quorate.ReasonDetails.$Properties|null);
            unclean?: (quorate.ReasonDetails.$Properties|null);
            option?: (quorate.ReasonDetails.$Properties|null);
            requested?: (quorate.ReasonDetails.$Properties|null);
            follows?: (quorate.ReasonDetails.$Properties|null);
            followed?: (quorate.ReasonDetails.$Properties|null);
            handsOff?: (quorate.ReasonDetails.$Properties|null);
            orphan?: (quorate.ReasonDetails.$Properties|null);
            enoughCopies?: (quorate.ReasonDetails.$Properties|null);
            nodeFull?: (quorate.ReasonDetails.$Properties|null);
            copyStays?: (quorate.ReasonDetails.$Properties|null);
            order?: (quorate.ReasonDetails.$Properties|null);
            severalActive?: (quorate.ReasonDetails.$Properties|null);
            parametersChanged?: (quorate.ReasonDetails.$Properties|null);
            interrupted?: (quorate.ReasonDetails.$Properties|null);
            waitsForFencing?: (quorate.ReasonDetails.$Properties|null);
            waitsForNode?: (quorate.ReasonDetails.$Properties|null);
            noQuorum?: (quorate.ReasonDetails.$Properties|null);
            noFenceDevice?: (quorate.ReasonDetails.$Properties|null);
            unknown?: (quorate.ReasonDetails.$Properties|null);
            unwatched?: (quorate.ReasonDetails.$Properties|null);
            notWanted?: (quorate.ReasonDetails.$Properties|null);
            alike?: (quorate.ReasonDetails.$Properties|null);
            onlyNode?: (quorate.ReasonDetails.$Properties|null);
            ticket?: (quorate.ReasonDetails.$Properties|null);
            nodeHealth?: (quorate.ReasonDetails.$Properties|null);
            shutdownLock?: (quorate.ReasonDetails.$Properties|null);
            notExclusive?: (quorate.ReasonDetails.$Properties|null);
            remoteNode?: (quorate.ReasonDetails.$Properties|null);
            noCapacity?: (quorate.ReasonDetails.$Properties|null);
            promotionScore?: (quorate.ReasonDetails.$Properties|null);
            promoted?: (quorate.ReasonDetails.$Properties|null);
            wouldReturn?: (quorate.ReasonDetails.$Properties|null);
            waitsForLease?: (quorate.ReasonDetails.$Properties|null);
            kind?: ("highestScore"|"nodeUnavailable"|"constraint"|"stickiness"|"failures"|"noNode"|"operationFailed"|"unclean"|"option"|"requested"|"follows"|"followed"|"handsOff"|"orphan"|"enoughCopies"|"nodeFull"|"copyStays"|"order"|"severalActive"|"parametersChanged"|"interrupted"|"waitsForFencing"|"waitsForNode"|"noQuorum"|"noFenceDevice"|"unknown"|"unwatched"|"notWanted"|"alike"|"onlyNode"|"ticket"|"nodeHealth"|"shutdownLock"|"notExclusive"|"remoteNode"|"noCapacity"|"promotionScore"|"promoted"|"wouldReturn"|"waitsForLease");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          highestScore?: quorate.ReasonDetails.$Shape|null;
          nodeUnavailable?: quorate.ReasonDetails.$Shape|null;
          constraint?: quorate.ReasonDetails.$Shape|null;
          stickiness?: quorate.ReasonDetails.$Shape|null;
          failures?: quorate.ReasonDetails.$Shape|null;
          noNode?: quorate.ReasonDetails.$Shape|null;
          operationFailed?: quorate.ReasonDetails.$Shape|null;
          unclean?: quorate.ReasonDetails.$Shape|null;
          option?: quorate.ReasonDetails.$Shape|null;
          requested?: quorate.ReasonDetails.$Shape|null;
          follows?: quorate.ReasonDetails.$Shape|null;
          followed?: quorate.ReasonDetails.$Shape|null;
          handsOff?: quorate.ReasonDetails.$Shape|null;
          orphan?: quorate.ReasonDetails.$Shape|null;
          enoughCopies?: quorate.ReasonDetails.$Shape|null;
          nodeFull?: quorate.ReasonDetails.$Shape|null;
          copyStays?: quorate.ReasonDetails.$Shape|null;
          order?: quorate.ReasonDetails.$Shape|null;
          severalActive?: quorate.ReasonDetails.$Shape|null;
          parametersChanged?: quorate.ReasonDetails.$Shape|null;
          interrupted?: quorate.ReasonDetails.$Shape|null;
          waitsForFencing?: quorate.ReasonDetails.$Shape|null;
          waitsForNode?: quorate.ReasonDetails.$Shape|null;
          noQuorum?: quorate.ReasonDetails.$Shape|null;
          noFenceDevice?: quorate.ReasonDetails.$Shape|null;
          unknown?: quorate.ReasonDetails.$Shape|null;
          unwatched?: quorate.ReasonDetails.$Shape|null;
          notWanted?: quorate.ReasonDetails.$Shape|null;
          alike?: quorate.ReasonDetails.$Shape|null;
          onlyNode?: quorate.ReasonDetails.$Shape|null;
          ticket?: quorate.ReasonDetails.$Shape|null;
          nodeHealth?: quorate.ReasonDetails.$Shape|null;
          shutdownLock?: quorate.ReasonDetails.$Shape|null;
          notExclusive?: quorate.ReasonDetails.$Shape|null;
          remoteNode?: quorate.ReasonDetails.$Shape|null;
          noCapacity?: quorate.ReasonDetails.$Shape|null;
          promotionScore?: quorate.ReasonDetails.$Shape|null;
          promoted?: quorate.ReasonDetails.$Shape|null;
          wouldReturn?: quorate.ReasonDetails.$Shape|null;
          waitsForLease?: quorate.ReasonDetails.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "highestScore"; highestScore: quorate.ReasonDetails.$Shape; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "nodeUnavailable"; highestScore?: null; nodeUnavailable: quorate.ReasonDetails.$Shape; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "constraint"; highestScore?: null; nodeUnavailable?: null; constraint: quorate.ReasonDetails.$Shape; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "stickiness"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness: quorate.ReasonDetails.$Shape; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "failures"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures: quorate.ReasonDetails.$Shape; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "noNode"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode: quorate.ReasonDetails.$Shape; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "operationFailed"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed: quorate.ReasonDetails.$Shape; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "unclean"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean: quorate.ReasonDetails.$Shape; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "option"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option: quorate.ReasonDetails.$Shape; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "requested"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested: quorate.ReasonDetails.$Shape; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "follows"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows: quorate.ReasonDetails.$Shape; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "followed"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed: quorate.ReasonDetails.$Shape; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "handsOff"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff: quorate.ReasonDetails.$Shape; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "orphan"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan: quorate.ReasonDetails.$Shape; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "enoughCopies"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies: quorate.ReasonDetails.$Shape; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "nodeFull"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull: quorate.ReasonDetails.$Shape; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "copyStays"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays: quorate.ReasonDetails.$Shape; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "order"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order: quorate.ReasonDetails.$Shape; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "severalActive"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive: quorate.ReasonDetails.$Shape; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "parametersChanged"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged: quorate.ReasonDetails.$Shape; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "interrupted"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted: quorate.ReasonDetails.$Shape; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "waitsForFencing"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing: quorate.ReasonDetails.$Shape; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "waitsForNode"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode: quorate.ReasonDetails.$Shape; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "noQuorum"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum: quorate.ReasonDetails.$Shape; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "noFenceDevice"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice: quorate.ReasonDetails.$Shape; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "unknown"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown: quorate.ReasonDetails.$Shape; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "unwatched"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched: quorate.ReasonDetails.$Shape; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "notWanted"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted: quorate.ReasonDetails.$Shape; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "alike"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike: quorate.ReasonDetails.$Shape; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "onlyNode"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode: quorate.ReasonDetails.$Shape; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "ticket"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket: quorate.ReasonDetails.$Shape; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "nodeHealth"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth: quorate.ReasonDetails.$Shape; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "shutdownLock"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock: quorate.ReasonDetails.$Shape; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "notExclusive"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive: quorate.ReasonDetails.$Shape; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "remoteNode"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode: quorate.ReasonDetails.$Shape; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "noCapacity"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity: quorate.ReasonDetails.$Shape; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "promotionScore"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore: quorate.ReasonDetails.$Shape; promoted?: null; wouldReturn?: null; waitsForLease?: null }|{ kind?: "promoted"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted: quorate.ReasonDetails.$Shape; wouldReturn?: null; waitsForLease?: null }|{ kind?: "wouldReturn"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn: quorate.ReasonDetails.$Shape; waitsForLease?: null }|{ kind?: "waitsForLease"; highestScore?: null; nodeUnavailable?: null; constraint?: null; stickiness?: null; failures?: null; noNode?: null; operationFailed?: null; unclean?: null; option?: null; requested?: null; follows?: null; followed?: null; handsOff?: null; orphan?: null; enoughCopies?: null; nodeFull?: null; copyStays?: null; order?: null; severalActive?: null; parametersChanged?: null; interrupted?: null; waitsForFencing?: null; waitsForNode?: null; noQuorum?: null; noFenceDevice?: null; unknown?: null; unwatched?: null; notWanted?: null; alike?: null; onlyNode?: null; ticket?: null; nodeHealth?: null; shutdownLock?: null; notExclusive?: null; remoteNode?: null; noCapacity?: null; promotionScore?: null; promoted?: null; wouldReturn?: null; waitsForLease: quorate.ReasonDetails.$Shape })
        );
    }

    interface IReasonDetails extends quorate.ReasonDetails.$Properties {
    }

    class ReasonDetails {
        constructor(properties?: quorate.ReasonDetails.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        resource: string;
        id: string;
        why: string;
        what: string;
        operation: string;
        word: string;
        option: string;
        value: string;
        policy: string;
        score: number;
        count: number;
        threshold: number;
        max: number;
        nodes: string[];
        ticket: string;
        static encode(message: quorate.ReasonDetails.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ReasonDetails & quorate.ReasonDetails.$Shape;
    }

    namespace ReasonDetails {
        interface $Properties {
            node?: (string|null);
            resource?: (string|null);
            id?: (string|null);
            why?: (string|null);
            what?: (string|null);
            operation?: (string|null);
            word?: (string|null);
            option?: (string|null);
            value?: (string|null);
            policy?: (string|null);
            score?: (number|null);
            count?: (number|null);
            threshold?: (number|null);
            max?: (number|null);
            nodes?: (string[]|null);
            ticket?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ReasonDetails.$Properties;
    }

    interface IOrderedEvent extends quorate.OrderedEvent.$Properties {
    }

    class OrderedEvent {
        constructor(properties?: quorate.OrderedEvent.$Properties);
        $unknowns?: Uint8Array[];
        actions: quorate.DispatchedAction.$Properties[];
        static encode(message: quorate.OrderedEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OrderedEvent & quorate.OrderedEvent.$Shape;
    }

    namespace OrderedEvent {
        interface $Properties {
            actions?: (quorate.DispatchedAction.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OrderedEvent.$Properties;
    }

    interface IDispatchedAction extends quorate.DispatchedAction.$Properties {
    }

    class DispatchedAction {
        constructor(properties?: quorate.DispatchedAction.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        operation: string;
        interval: number;
        node: string;
        static encode(message: quorate.DispatchedAction.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.DispatchedAction & quorate.DispatchedAction.$Shape;
    }

    namespace DispatchedAction {
        interface $Properties {
            resource?: (string|null);
            operation?: (string|null);
            interval?: (number|null);
            node?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.DispatchedAction.$Properties;
    }

    interface IOperationEvent extends quorate.OperationEvent.$Properties {
    }

    class OperationEvent {
        constructor(properties?: quorate.OperationEvent.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        operation: string;
        interval: number;
        node: string;
        outcome: quorate.OperationOutcome;
        rc: number;
        expectedRc: number;
        exitReason: string;
        execMs: number;
        queueMs: number;
        static encode(message: quorate.OperationEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OperationEvent & quorate.OperationEvent.$Shape;
    }

    namespace OperationEvent {
        interface $Properties {
            resource?: (string|null);
            operation?: (string|null);
            interval?: (number|null);
            node?: (string|null);
            outcome?: (quorate.OperationOutcome|null);
            rc?: (number|null);
            expectedRc?: (number|null);
            exitReason?: (string|null);
            execMs?: (number|null);
            queueMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OperationEvent.$Properties;
    }

    enum TransitionEnd {
        TRANSITION_END_UNSPECIFIED = 0,
        TRANSITION_END_COMPLETE = 1,
        TRANSITION_END_FAILED = 2,
        TRANSITION_END_STOPPED = 3
    }

    interface ITransitionEndedEvent extends quorate.TransitionEndedEvent.$Properties {
    }

    class TransitionEndedEvent {
        constructor(properties?: quorate.TransitionEndedEvent.$Properties);
        $unknowns?: Uint8Array[];
        transition: number;
        how: quorate.TransitionEnd;
        why: string;
        uneventfulMonitors: number;
        static encode(message: quorate.TransitionEndedEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TransitionEndedEvent & quorate.TransitionEndedEvent.$Shape;
    }

    namespace TransitionEndedEvent {
        interface $Properties {
            transition?: (number|null);
            how?: (quorate.TransitionEnd|null);
            why?: (string|null);
            uneventfulMonitors?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TransitionEndedEvent.$Properties;
    }

    interface IRevisionEvent extends quorate.RevisionEvent.$Properties {
    }

    class RevisionEvent {
        constructor(properties?: quorate.RevisionEvent.$Properties);
        $unknowns?: Uint8Array[];
        version?: (quorate.RevisionVersion.$Properties|null);
        author: string;
        comment: string;
        time: number;
        orphaned: boolean;
        static encode(message: quorate.RevisionEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RevisionEvent & quorate.RevisionEvent.$Shape;
    }

    namespace RevisionEvent {
        interface $Properties {
            version?: (quorate.RevisionVersion.$Properties|null);
            author?: (string|null);
            comment?: (string|null);
            time?: (number|null);
            orphaned?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RevisionEvent.$Properties;
    }

    interface IFencingEvent extends quorate.FencingEvent.$Properties {
    }

    class FencingEvent {
        constructor(properties?: quorate.FencingEvent.$Properties);
        $unknowns?: Uint8Array[];
        record?: (quorate.FencingRecord.$Properties|null);
        static encode(message: quorate.FencingEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FencingEvent & quorate.FencingEvent.$Shape;
    }

    namespace FencingEvent {
        interface $Properties {
            record?: (quorate.FencingRecord.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FencingEvent.$Properties;
    }

    interface ICommandEvent extends quorate.CommandEvent.$Properties {
    }

    class CommandEvent {
        constructor(properties?: quorate.CommandEvent.$Properties);
        $unknowns?: Uint8Array[];
        author: string;
        command?: (quorate.CommandSummary.$Properties|null);
        refused?: (quorate.Refused.$Properties|null);
        static encode(message: quorate.CommandEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.CommandEvent & quorate.CommandEvent.$Shape;
    }

    namespace CommandEvent {
        interface $Properties {
            author?: (string|null);
            command?: (quorate.CommandSummary.$Properties|null);
            refused?: (quorate.Refused.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.CommandEvent.$Properties;
    }

    interface ICommandSummary extends quorate.CommandSummary.$Properties {
    }

    class CommandSummary {
        constructor(properties?: quorate.CommandSummary.$Properties);
        $unknowns?: Uint8Array[];
        request: string;
        resource?: (string|null);
        node?: (string|null);
        to?: (string|null);
        from?: (string|null);
        names: string[];
        comment: string;
        static encode(message: quorate.CommandSummary.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.CommandSummary & quorate.CommandSummary.$Shape;
    }

    namespace CommandSummary {
        interface $Properties {
            request?: (string|null);
            resource?: (string|null);
            node?: (string|null);
            to?: (string|null);
            from?: (string|null);
            names?: (string[]|null);
            comment?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.CommandSummary.$Properties;
    }

    interface IStallEvent extends quorate.StallEvent.$Properties {
    }

    class StallEvent {
        constructor(properties?: quorate.StallEvent.$Properties);
        $unknowns?: Uint8Array[];
        lateMs: number;
        tokenMs: number;
        suggestedTokenMs: number;
        static encode(message: quorate.StallEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.StallEvent & quorate.StallEvent.$Shape;
    }

    namespace StallEvent {
        interface $Properties {
            lateMs?: (number|null);
            tokenMs?: (number|null);
            suggestedTokenMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.StallEvent.$Properties;
    }

    enum DiskComponent {
        DISK_COMPONENT_UNSPECIFIED = 0,
        DISK_COMPONENT_EPOCH = 1,
        DISK_COMPONENT_CONFIGURATION = 2,
        DISK_COMPONENT_JOURNAL = 3,
        DISK_COMPONENT_STATE = 4
    }

    enum DiskCondition {
        DISK_CONDITION_UNSPECIFIED = 0,
        DISK_CONDITION_DAMAGED = 1,
        DISK_CONDITION_REFUSES = 2,
        DISK_CONDITION_WORKS = 3
    }

    interface IDiskEvent extends quorate.DiskEvent.$Properties {
    }

    class DiskEvent {
        constructor(properties?: quorate.DiskEvent.$Properties);
        $unknowns?: Uint8Array[];
        what: quorate.DiskComponent;
        condition: quorate.DiskCondition;
        detail: string;
        static encode(message: quorate.DiskEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.DiskEvent & quorate.DiskEvent.$Shape;
    }

    namespace DiskEvent {
        interface $Properties {
            what?: (quorate.DiskComponent|null);
            condition?: (quorate.DiskCondition|null);
            detail?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.DiskEvent.$Properties;
    }

    interface ILinkEvent extends quorate.LinkEvent.$Properties {
    }

    class LinkEvent {
        constructor(properties?: quorate.LinkEvent.$Properties);
        $unknowns?: Uint8Array[];
        peer: string;
        link: number;
        up: boolean;
        static encode(message: quorate.LinkEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.LinkEvent & quorate.LinkEvent.$Shape;
    }

    namespace LinkEvent {
        interface $Properties {
            peer?: (string|null);
            link?: (number|null);
            up?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.LinkEvent.$Properties;
    }

    interface IStoppingEvent extends quorate.StoppingEvent.$Properties {
    }

    class StoppingEvent {
        constructor(properties?: quorate.StoppingEvent.$Properties);
        $unknowns?: Uint8Array[];
        static encode(message: quorate.StoppingEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.StoppingEvent & quorate.StoppingEvent.$Shape;
    }

    namespace StoppingEvent {
        interface $Properties {
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.StoppingEvent.$Properties;
    }

    interface IFaultEvent extends quorate.FaultEvent.$Properties {
    }

    class FaultEvent {
        constructor(properties?: quorate.FaultEvent.$Properties);
        $unknowns?: Uint8Array[];
        peer: string;
        message: string;
        static encode(message: quorate.FaultEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FaultEvent & quorate.FaultEvent.$Shape;
    }

    namespace FaultEvent {
        interface $Properties {
            peer?: (string|null);
            message?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FaultEvent.$Properties;
    }

    interface IRetryEvent extends quorate.RetryEvent.$Properties {
    }

    class RetryEvent {
        constructor(properties?: quorate.RetryEvent.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        node: string;
        attempt: number;
        delayMs: number;
        static encode(message: quorate.RetryEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RetryEvent & quorate.RetryEvent.$Shape;
    }

    namespace RetryEvent {
        interface $Properties {
            resource?: (string|null);
            node?: (string|null);
            attempt?: (number|null);
            delayMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RetryEvent.$Properties;
    }

    interface IAwaitedEvent extends quorate.AwaitedEvent.$Properties {
    }

    class AwaitedEvent {
        constructor(properties?: quorate.AwaitedEvent.$Properties);
        $unknowns?: Uint8Array[];
        peer: string;
        forMs: number;
        announced?: (boolean|null);
        static encode(message: quorate.AwaitedEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.AwaitedEvent & quorate.AwaitedEvent.$Shape;
    }

    namespace AwaitedEvent {
        interface $Properties {
            peer?: (string|null);
            forMs?: (number|null);
            announced?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.AwaitedEvent.$Properties;
    }

    interface IRepairEvent extends quorate.RepairEvent.$Properties {
    }

    class RepairEvent {
        constructor(properties?: quorate.RepairEvent.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        what: string;
        how: quorate.RepairOutcome;
        why: string;
        tookMs: number;
        static encode(message: quorate.RepairEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RepairEvent & quorate.RepairEvent.$Shape;
    }

    namespace RepairEvent {
        interface $Properties {
            resource?: (string|null);
            what?: (string|null);
            how?: (quorate.RepairOutcome|null);
            why?: (string|null);
            tookMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RepairEvent.$Properties;
    }

    enum RepairOutcome {
        REPAIR_OUTCOME_UNSPECIFIED = 0,
        REPAIR_OUTCOME_REPAIRED = 1,
        REPAIR_OUTCOME_FAILED = 2,
        REPAIR_OUTCOME_LEFT = 3
    }

    interface IOperationSpec extends quorate.OperationSpec.$Properties {
    }

    class OperationSpec {
        constructor(properties?: quorate.OperationSpec.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        agent?: (quorate.AgentName.$Properties|null);
        operation: string;
        interval: number;
        timeoutMs: number;
        params: quorate.StringEntry.$Properties[];
        static encode(message: quorate.OperationSpec.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OperationSpec & quorate.OperationSpec.$Shape;
    }

    namespace OperationSpec {
        interface $Properties {
            resource?: (string|null);
            agent?: (quorate.AgentName.$Properties|null);
            operation?: (string|null);
            interval?: (number|null);
            timeoutMs?: (number|null);
            params?: (quorate.StringEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OperationSpec.$Properties;
    }

    interface IFenceAgentSpec extends quorate.FenceAgentSpec.$Properties {
    }

    class FenceAgentSpec {
        constructor(properties?: quorate.FenceAgentSpec.$Properties);
        $unknowns?: Uint8Array[];
        device: string;
        agent: string;
        action: string;
        timeoutMs: number;
        params: quorate.StringEntry.$Properties[];
        static encode(message: quorate.FenceAgentSpec.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FenceAgentSpec & quorate.FenceAgentSpec.$Shape;
    }

    namespace FenceAgentSpec {
        interface $Properties {
            device?: (string|null);
            agent?: (string|null);
            action?: (string|null);
            timeoutMs?: (number|null);
            params?: (quorate.StringEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FenceAgentSpec.$Properties;
    }

    enum AgentOutcome {
        AGENT_OUTCOME_UNSPECIFIED = 0,
        AGENT_OUTCOME_EXITED = 1,
        AGENT_OUTCOME_TIMED_OUT = 2,
        AGENT_OUTCOME_NOT_RUN = 3
    }

    interface IFenceAgentResult extends quorate.FenceAgentResult.$Properties {
    }

    class FenceAgentResult {
        constructor(properties?: quorate.FenceAgentResult.$Properties);
        $unknowns?: Uint8Array[];
        kind: quorate.AgentOutcome;
        rc: number;
        output: string;
        exitReason: string;
        execMs: number;
        static encode(message: quorate.FenceAgentResult.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FenceAgentResult & quorate.FenceAgentResult.$Shape;
    }

    namespace FenceAgentResult {
        interface $Properties {
            kind?: (quorate.AgentOutcome|null);
            rc?: (number|null);
            output?: (string|null);
            exitReason?: (string|null);
            execMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FenceAgentResult.$Properties;
    }

    interface IHeartbeat extends quorate.Heartbeat.$Properties {
    }

    class Heartbeat {
        constructor(properties?: quorate.Heartbeat.$Properties);
        $unknowns?: Uint8Array[];
        incarnation: number;
        reachable: quorate.Member.$Properties[];
        view?: (quorate.ViewId.$Properties|null);
        inView: boolean;
        eligible: boolean;
        epoch: number;
        revision?: (quorate.RevisionVersion.$Properties|null);
        overdue: quorate.Overdue.$Properties[];
        unreachable: quorate.Member.$Properties[];
        number: number;
        downLinks: quorate.DownLinks.$Properties[];
        stall?: (quorate.Stall.$Properties|null);
        acks?: (quorate.HeartbeatAcks.$Properties|null);
        peerInfo?: (quorate.PeerInfo.$Properties|null);
        faults?: (quorate.NodeFaults.$Properties|null);
        static encode(message: quorate.Heartbeat.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Heartbeat & quorate.Heartbeat.$Shape;
    }

    namespace Heartbeat {
        interface $Properties {
            incarnation?: (number|null);
            reachable?: (quorate.Member.$Properties[]|null);
            view?: (quorate.ViewId.$Properties|null);
            inView?: (boolean|null);
            eligible?: (boolean|null);
            epoch?: (number|null);
            revision?: (quorate.RevisionVersion.$Properties|null);
            overdue?: (quorate.Overdue.$Properties[]|null);
            unreachable?: (quorate.Member.$Properties[]|null);
            number?: (number|null);
            downLinks?: (quorate.DownLinks.$Properties[]|null);
            stall?: (quorate.Stall.$Properties|null);
            acks?: (quorate.HeartbeatAcks.$Properties|null);
            peerInfo?: (quorate.PeerInfo.$Properties|null);
            faults?: (quorate.NodeFaults.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Heartbeat.$Properties;
    }

    interface IPeerInfo extends quorate.PeerInfo.$Properties {
    }

    class PeerInfo {
        constructor(properties?: quorate.PeerInfo.$Properties);
        $unknowns?: Uint8Array[];
        version: string;
        clock: number;
        featureLevel?: (number|null);
        requiredLevel?: (number|null);
        tokenMs?: (number|null);
        hasWrongKeyFile?: (boolean|null);
        gateProblem?: (string|null);
        etcdProblem?: (string|null);
        timing?: (quorate.Timing.$Properties|null);
        static encode(message: quorate.PeerInfo.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PeerInfo & quorate.PeerInfo.$Shape;
    }

    namespace PeerInfo {
        interface $Properties {
            version?: (string|null);
            clock?: (number|null);
            featureLevel?: (number|null);
            requiredLevel?: (number|null);
            tokenMs?: (number|null);
            hasWrongKeyFile?: (boolean|null);
            gateProblem?: (string|null);
            etcdProblem?: (string|null);
            timing?: (quorate.Timing.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.PeerInfo.$Properties;
    }

    interface IHeartbeatAcks extends quorate.HeartbeatAcks.$Properties {
    }

    class HeartbeatAcks {
        constructor(properties?: quorate.HeartbeatAcks.$Properties);
        $unknowns?: Uint8Array[];
        watchdogArmed: boolean;
        quorate: boolean;
        numbers: number[];
        quorateMs?: (number|null);
        extendedLease?: (boolean|null);
        claimMs?: (number|null);
        static encode(message: quorate.HeartbeatAcks.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.HeartbeatAcks & quorate.HeartbeatAcks.$Shape;
    }

    namespace HeartbeatAcks {
        interface $Properties {
            watchdogArmed?: (boolean|null);
            quorate?: (boolean|null);
            numbers?: (number[]|null);
            quorateMs?: (number|null);
            extendedLease?: (boolean|null);
            claimMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.HeartbeatAcks.$Properties;
    }

    interface IDownLinks extends quorate.DownLinks.$Properties {
    }

    class DownLinks {
        constructor(properties?: quorate.DownLinks.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        links: number[];
        static encode(message: quorate.DownLinks.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.DownLinks & quorate.DownLinks.$Shape;
    }

    namespace DownLinks {
        interface $Properties {
            node?: (string|null);
            links?: (number[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.DownLinks.$Properties;
    }

    interface IStall extends quorate.Stall.$Properties {
    }

    class Stall {
        constructor(properties?: quorate.Stall.$Properties);
        $unknowns?: Uint8Array[];
        lateMs: number;
        time: number;
        static encode(message: quorate.Stall.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Stall & quorate.Stall.$Shape;
    }

    namespace Stall {
        interface $Properties {
            lateMs?: (number|null);
            time?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Stall.$Properties;
    }

    interface IOverdue extends quorate.Overdue.$Properties {
    }

    class Overdue {
        constructor(properties?: quorate.Overdue.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        silentMs: number;
        static encode(message: quorate.Overdue.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Overdue & quorate.Overdue.$Shape;
    }

    namespace Overdue {
        interface $Properties {
            node?: (string|null);
            silentMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Overdue.$Properties;
    }

    interface INodeFaults extends quorate.NodeFaults.$Properties {
    }

    class NodeFaults {
        constructor(properties?: quorate.NodeFaults.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.NodeFault.$Properties[];
        static encode(message: quorate.NodeFaults.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.NodeFaults & quorate.NodeFaults.$Shape;
    }

    namespace NodeFaults {
        interface $Properties {
            items?: (quorate.NodeFault.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.NodeFaults.$Properties;
    }

    interface INodeFault extends quorate.NodeFault.$Properties {
    }

    class NodeFault {
        constructor(properties?: quorate.NodeFault.$Properties);
        $unknowns?: Uint8Array[];
        kind: quorate.FaultKind;
        subject: string;
        static encode(message: quorate.NodeFault.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.NodeFault & quorate.NodeFault.$Shape;
    }

    namespace NodeFault {
        interface $Properties {
            kind?: (quorate.FaultKind|null);
            subject?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.NodeFault.$Properties;
    }

    enum FaultKind {
        FAULT_KIND_UNSPECIFIED = 0,
        FAULT_KIND_CONNECTION = 1,
        FAULT_KIND_UNRESPONSIVE = 2,
        FAULT_KIND_DISK = 3,
        FAULT_KIND_EXECUTOR = 4,
        FAULT_KIND_LEASE = 5,
        FAULT_KIND_STORAGE = 6
    }

    interface IClientFrame extends quorate.ClientFrame.$Properties {
    }

    class ClientFrame {
        constructor(properties?: quorate.ClientFrame.$Properties);
        $unknowns?: Uint8Array[];
        hello?: (quorate.ClientHello.$Properties|null);
        request?: (quorate.ClientRequest.$Properties|null);
        watch?: (quorate.ClientWatch.$Properties|null);
        generateToken?: (quorate.ClientGenerateToken.$Properties|null);
        kind?: ("hello"|"request"|"watch"|"generateToken");
        static encode(message: quorate.ClientFrame.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ClientFrame & quorate.ClientFrame.$Shape;
    }

    namespace ClientFrame {
        interface $Properties {
            hello?: (quorate.ClientHello.$Properties|null);
            request?: (quorate.ClientRequest.$Properties|null);
            watch?: (quorate.ClientWatch.$Properties|null);
            generateToken?: (quorate.ClientGenerateToken.$Properties|null);
            kind?: ("hello"|"request"|"watch"|"generateToken");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          hello?: quorate.ClientHello.$Shape|null;
          request?: quorate.ClientRequest.$Shape|null;
          watch?: quorate.ClientWatch.$Shape|null;
          generateToken?: quorate.ClientGenerateToken.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; hello?: null; request?: null; watch?: null; generateToken?: null }|{ kind?: "hello"; hello: quorate.ClientHello.$Shape; request?: null; watch?: null; generateToken?: null }|{ kind?: "request"; hello?: null; request: quorate.ClientRequest.$Shape; watch?: null; generateToken?: null }|{ kind?: "watch"; hello?: null; request?: null; watch: quorate.ClientWatch.$Shape; generateToken?: null }|{ kind?: "generateToken"; hello?: null; request?: null; watch?: null; generateToken: quorate.ClientGenerateToken.$Shape })
        );
    }

    interface IClientHello extends quorate.ClientHello.$Properties {
    }

    class ClientHello {
        constructor(properties?: quorate.ClientHello.$Properties);
        $unknowns?: Uint8Array[];
        major: number;
        minor: number;
        user: string;
        proof: string;
        static encode(message: quorate.ClientHello.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ClientHello & quorate.ClientHello.$Shape;
    }

    namespace ClientHello {
        interface $Properties {
            major?: (number|null);
            minor?: (number|null);
            user?: (string|null);
            proof?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ClientHello.$Properties;
    }

    interface IClientRequest extends quorate.ClientRequest.$Properties {
    }

    class ClientRequest {
        constructor(properties?: quorate.ClientRequest.$Properties);
        $unknowns?: Uint8Array[];
        id: number;
        request?: (quorate.Request.$Properties|null);
        static encode(message: quorate.ClientRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ClientRequest & quorate.ClientRequest.$Shape;
    }

    namespace ClientRequest {
        interface $Properties {
            id?: (number|null);
            request?: (quorate.Request.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          id?: number|null;
          request?: quorate.Request.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IClientWatch extends quorate.ClientWatch.$Properties {
    }

    class ClientWatch {
        constructor(properties?: quorate.ClientWatch.$Properties);
        $unknowns?: Uint8Array[];
        id: number;
        static encode(message: quorate.ClientWatch.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ClientWatch & quorate.ClientWatch.$Shape;
    }

    namespace ClientWatch {
        interface $Properties {
            id?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ClientWatch.$Properties;
    }

    interface IClientGenerateToken extends quorate.ClientGenerateToken.$Properties {
    }

    class ClientGenerateToken {
        constructor(properties?: quorate.ClientGenerateToken.$Properties);
        $unknowns?: Uint8Array[];
        id: number;
        static encode(message: quorate.ClientGenerateToken.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ClientGenerateToken & quorate.ClientGenerateToken.$Shape;
    }

    namespace ClientGenerateToken {
        interface $Properties {
            id?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ClientGenerateToken.$Properties;
    }

    interface IServerFrame extends quorate.ServerFrame.$Properties {
    }

    class ServerFrame {
        constructor(properties?: quorate.ServerFrame.$Properties);
        $unknowns?: Uint8Array[];
        response?: (quorate.ServerResponse.$Properties|null);
        state?: (quorate.ServerState.$Properties|null);
        goodbye?: (quorate.ServerGoodbye.$Properties|null);
        kind?: ("response"|"state"|"goodbye");
        static encode(message: quorate.ServerFrame.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ServerFrame & quorate.ServerFrame.$Shape;
    }

    namespace ServerFrame {
        interface $Properties {
            response?: (quorate.ServerResponse.$Properties|null);
            state?: (quorate.ServerState.$Properties|null);
            goodbye?: (quorate.ServerGoodbye.$Properties|null);
            kind?: ("response"|"state"|"goodbye");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          response?: quorate.ServerResponse.$Shape|null;
          state?: quorate.ServerState.$Shape|null;
          goodbye?: quorate.ServerGoodbye.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; response?: null; state?: null; goodbye?: null }|{ kind?: "response"; response: quorate.ServerResponse.$Shape; state?: null; goodbye?: null }|{ kind?: "state"; response?: null; state: quorate.ServerState.$Shape; goodbye?: null }|{ kind?: "goodbye"; response?: null; state?: null; goodbye: quorate.ServerGoodbye.$Shape })
        );
    }

    interface IServerResponse extends quorate.ServerResponse.$Properties {
    }

    class ServerResponse {
        constructor(properties?: quorate.ServerResponse.$Properties);
        $unknowns?: Uint8Array[];
        id: number;
        response?: (quorate.Response.$Properties|null);
        static encode(message: quorate.ServerResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ServerResponse & quorate.ServerResponse.$Shape;
    }

    namespace ServerResponse {
        interface $Properties {
            id?: (number|null);
            response?: (quorate.Response.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          id?: number|null;
          response?: quorate.Response.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IServerState extends quorate.ServerState.$Properties {
    }

    class ServerState {
        constructor(properties?: quorate.ServerState.$Properties);
        $unknowns?: Uint8Array[];
        id: number;
        state?: (quorate.ClusterState.$Properties|null);
        static encode(message: quorate.ServerState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ServerState & quorate.ServerState.$Shape;
    }

    namespace ServerState {
        interface $Properties {
            id?: (number|null);
            state?: (quorate.ClusterState.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          id?: number|null;
          state?: quorate.ClusterState.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IServerGoodbye extends quorate.ServerGoodbye.$Properties {
    }

    class ServerGoodbye {
        constructor(properties?: quorate.ServerGoodbye.$Properties);
        $unknowns?: Uint8Array[];
        reason: string;
        static encode(message: quorate.ServerGoodbye.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ServerGoodbye & quorate.ServerGoodbye.$Shape;
    }

    namespace ServerGoodbye {
        interface $Properties {
            reason?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ServerGoodbye.$Properties;
    }

    interface IJoinToken extends quorate.JoinToken.$Properties {
    }

    class JoinToken {
        constructor(properties?: quorate.JoinToken.$Properties);
        $unknowns?: Uint8Array[];
        cluster: string;
        secret: Uint8Array;
        addresses: string[];
        port: number;
        static encode(message: quorate.JoinToken.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JoinToken & quorate.JoinToken.$Shape;
    }

    namespace JoinToken {
        interface $Properties {
            cluster?: (string|null);
            secret?: (Uint8Array|null);
            addresses?: (string[]|null);
            port?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.JoinToken.$Properties;
    }

    interface IJoinFrame extends quorate.JoinFrame.$Properties {
    }

    class JoinFrame {
        constructor(properties?: quorate.JoinFrame.$Properties);
        $unknowns?: Uint8Array[];
        request?: (quorate.JoinRequest.$Properties|null);
        welcome?: (quorate.JoinWelcome.$Properties|null);
        refused?: (quorate.JoinRefused.$Properties|null);
        kind?: ("request"|"welcome"|"refused");
        static encode(message: quorate.JoinFrame.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JoinFrame & quorate.JoinFrame.$Shape;
    }

    namespace JoinFrame {
        interface $Properties {
            request?: (quorate.JoinRequest.$Properties|null);
            welcome?: (quorate.JoinWelcome.$Properties|null);
            refused?: (quorate.JoinRefused.$Properties|null);
            kind?: ("request"|"welcome"|"refused");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          request?: quorate.JoinRequest.$Shape|null;
          welcome?: quorate.JoinWelcome.$Shape|null;
          refused?: quorate.JoinRefused.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; request?: null; welcome?: null; refused?: null }|{ kind?: "request"; request: quorate.JoinRequest.$Shape; welcome?: null; refused?: null }|{ kind?: "welcome"; request?: null; welcome: quorate.JoinWelcome.$Shape; refused?: null }|{ kind?: "refused"; request?: null; welcome?: null; refused: quorate.JoinRefused.$Shape })
        );
    }

    interface IJoinRequest extends quorate.JoinRequest.$Properties {
    }

    class JoinRequest {
        constructor(properties?: quorate.JoinRequest.$Properties);
        $unknowns?: Uint8Array[];
        major: number;
        minor: number;
        node: string;
        addresses: string[];
        static encode(message: quorate.JoinRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JoinRequest & quorate.JoinRequest.$Shape;
    }

    namespace JoinRequest {
        interface $Properties {
            major?: (number|null);
            minor?: (number|null);
            node?: (string|null);
            addresses?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.JoinRequest.$Properties;
    }

    interface IJoinWelcome extends quorate.JoinWelcome.$Properties {
    }

    class JoinWelcome {
        constructor(properties?: quorate.JoinWelcome.$Properties);
        $unknowns?: Uint8Array[];
        cluster: string;
        key: Uint8Array;
        tokenMs: number;
        port: number;
        linkMode: quorate.LinkMode;
        layout?: (quorate.MembershipConfig.$Properties|null);
        knownKeyIds: string[];
        static encode(message: quorate.JoinWelcome.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JoinWelcome & quorate.JoinWelcome.$Shape;
    }

    namespace JoinWelcome {
        interface $Properties {
            cluster?: (string|null);
            key?: (Uint8Array|null);
            tokenMs?: (number|null);
            port?: (number|null);
            linkMode?: (quorate.LinkMode|null);
            layout?: (quorate.MembershipConfig.$Properties|null);
            knownKeyIds?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          cluster?: string|null;
          key?: Uint8Array|null;
          tokenMs?: number|null;
          port?: number|null;
          linkMode?: quorate.LinkMode|null;
          layout?: quorate.MembershipConfig.$Shape|null;
          knownKeyIds?: string[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    enum LinkMode {
        LINK_MODE_UNSPECIFIED = 0,
        LINK_MODE_PASSIVE = 1,
        LINK_MODE_ACTIVE = 2
    }

    interface IJoinRefused extends quorate.JoinRefused.$Properties {
    }

    class JoinRefused {
        constructor(properties?: quorate.JoinRefused.$Properties);
        $unknowns?: Uint8Array[];
        code: quorate.RefusalCode;
        message: string;
        static encode(message: quorate.JoinRefused.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JoinRefused & quorate.JoinRefused.$Shape;
    }

    namespace JoinRefused {
        interface $Properties {
            code?: (quorate.RefusalCode|null);
            message?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.JoinRefused.$Properties;
    }

    interface IPeerFrame extends quorate.PeerFrame.$Properties {
    }

    class PeerFrame {
        constructor(properties?: quorate.PeerFrame.$Properties);
        $unknowns?: Uint8Array[];
        hello?: (quorate.PeerHello.$Properties|null);
        data?: (quorate.PeerData.$Properties|null);
        received?: (quorate.PeerReceived.$Properties|null);
        goodbye?: (quorate.PeerGoodbye.$Properties|null);
        kind?: ("hello"|"data"|"received"|"goodbye");
        static encode(message: quorate.PeerFrame.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PeerFrame & quorate.PeerFrame.$Shape;
    }

    namespace PeerFrame {
        interface $Properties {
            hello?: (quorate.PeerHello.$Properties|null);
            data?: (quorate.PeerData.$Properties|null);
            received?: (quorate.PeerReceived.$Properties|null);
            goodbye?: (quorate.PeerGoodbye.$Properties|null);
            kind?: ("hello"|"data"|"received"|"goodbye");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          hello?: quorate.PeerHello.$Shape|null;
          data?: quorate.PeerData.$Shape|null;
          received?: quorate.PeerReceived.$Shape|null;
          goodbye?: quorate.PeerGoodbye.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; hello?: null; data?: null; received?: null; goodbye?: null }|{ kind?: "hello"; hello: quorate.PeerHello.$Shape; data?: null; received?: null; goodbye?: null }|{ kind?: "data"; hello?: null; data: quorate.PeerData.$Shape; received?: null; goodbye?: null }|{ kind?: "received"; hello?: null; data?: null; received: quorate.PeerReceived.$Shape; goodbye?: null }|{ kind?: "goodbye"; hello?: null; data?: null; received?: null; goodbye: quorate.PeerGoodbye.$Shape })
        );
    }

    interface IPeerHello extends quorate.PeerHello.$Properties {
    }

    class PeerHello {
        constructor(properties?: quorate.PeerHello.$Properties);
        $unknowns?: Uint8Array[];
        major: number;
        minor: number;
        cluster: string;
        node: string;
        incarnation: number;
        stream: number;
        peerIncarnation: number;
        peerStream: number;
        received: number;
        padding?: (Uint8Array|null);
        static encode(message: quorate.PeerHello.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PeerHello & quorate.PeerHello.$Shape;
    }

    namespace PeerHello {
        interface $Properties {
            major?: (number|null);
            minor?: (number|null);
            cluster?: (string|null);
            node?: (string|null);
            incarnation?: (number|null);
            stream?: (number|null);
            peerIncarnation?: (number|null);
            peerStream?: (number|null);
            received?: (number|null);
            padding?: (Uint8Array|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.PeerHello.$Properties;
    }

    interface IPeerData extends quorate.PeerData.$Properties {
    }

    class PeerData {
        constructor(properties?: quorate.PeerData.$Properties);
        $unknowns?: Uint8Array[];
        number: number;
        message: Uint8Array;
        static encode(message: quorate.PeerData.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PeerData & quorate.PeerData.$Shape;
    }

    namespace PeerData {
        interface $Properties {
            number?: (number|null);
            message?: (Uint8Array|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.PeerData.$Properties;
    }

    interface IPeerReceived extends quorate.PeerReceived.$Properties {
    }

    class PeerReceived {
        constructor(properties?: quorate.PeerReceived.$Properties);
        $unknowns?: Uint8Array[];
        number: number;
        padding?: (Uint8Array|null);
        static encode(message: quorate.PeerReceived.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PeerReceived & quorate.PeerReceived.$Shape;
    }

    namespace PeerReceived {
        interface $Properties {
            number?: (number|null);
            padding?: (Uint8Array|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.PeerReceived.$Properties;
    }

    interface IPeerGoodbye extends quorate.PeerGoodbye.$Properties {
    }

    class PeerGoodbye {
        constructor(properties?: quorate.PeerGoodbye.$Properties);
        $unknowns?: Uint8Array[];
        reason: string;
        static encode(message: quorate.PeerGoodbye.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PeerGoodbye & quorate.PeerGoodbye.$Shape;
    }

    namespace PeerGoodbye {
        interface $Properties {
            reason?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.PeerGoodbye.$Properties;
    }

    interface IPeerMessage extends quorate.PeerMessage.$Properties {
    }

    class PeerMessage {
        constructor(properties?: quorate.PeerMessage.$Properties);
        $unknowns?: Uint8Array[];
        propose?: (quorate.Propose.$Properties|null);
        promise?: (quorate.Promise.$Properties|null);
        refuse?: (quorate.Refuse.$Properties|null);
        install?: (quorate.Install.$Properties|null);
        leave?: (quorate.Leave.$Properties|null);
        report?: (quorate.Report.$Properties|null);
        fetchRevision?: (quorate.FetchRevision.$Properties|null);
        revision?: (quorate.RevisionMessage.$Properties|null);
        fetchStatus?: (quorate.ViewOnly.$Properties|null);
        status?: (quorate.StatusMessage.$Properties|null);
        snapshot?: (quorate.Snapshot.$Properties|null);
        changeStatus?: (quorate.ChangeStatus.$Properties|null);
        writeRevision?: (quorate.WriteRevision.$Properties|null);
        acknowledge?: (quorate.Acknowledge.$Properties|null);
        recovered?: (quorate.Recovered.$Properties|null);
        execute?: (quorate.Execute.$Properties|null);
        cancel?: (quorate.Cancel.$Properties|null);
        executed?: (quorate.Executed.$Properties|null);
        executeFence?: (quorate.ExecuteFence.$Properties|null);
        executedFence?: (quorate.ExecutedFence.$Properties|null);
        request?: (quorate.PeerRequest.$Properties|null);
        response?: (quorate.PeerResponse.$Properties|null);
        requestShutdown?: (quorate.ViewOnly.$Properties|null);
        grantShutdown?: (quorate.ViewOnly.$Properties|null);
        notifyRevision?: (quorate.NotifyRevision.$Properties|null);
        journal?: (quorate.JournalEntries.$Properties|null);
        journalSpans?: (quorate.JournalSpans.$Properties|null);
        fetchJournal?: (quorate.JournalSpans.$Properties|null);
        fetchedJournal?: (quorate.JournalEntries.$Properties|null);
        journalNotes?: (quorate.JournalNotes.$Properties|null);
        notifyFenced?: (quorate.NotifyFenced.$Properties|null);
        watchdogArmed?: (quorate.WatchdogArmed.$Properties|null);
        handoverData?: (quorate.HandoverData.$Properties|null);
        runPreflight?: (quorate.RunPreflight.$Properties|null);
        preflightResult?: (quorate.PreflightResult.$Properties|null);
        requestRestart?: (quorate.RequestRestart.$Properties|null);
        grantRestart?: (quorate.ViewOnly.$Properties|null);
        readiness?: (quorate.Readiness.$Properties|null);
        checkReadiness?: (quorate.ReadinessRound.$Properties|null);
        checkResource?: (quorate.RelayedResourceCheck.$Properties|null);
        resourceChecked?: (quorate.ResourceChecked.$Properties|null);
        fileReport?: (quorate.FileReport.$Properties|null);
        reload?: (quorate.Reload.$Properties|null);
        reloaded?: (quorate.Reloaded.$Properties|null);
        fetchTicketLeases?: (quorate.FetchTicketLeases.$Properties|null);
        ticketLeases?: (quorate.TicketLeases.$Properties|null);
        kind?: ("propose"|"promise"|"refuse"|"install"|"leave"|"report"|"fetchRevision"|"revision"|"fetchStatus"|"status"|"snapshot"|"changeStatus"|"writeRevision"|"acknowledge"|"recovered"|"execute"|"cancel"|"executed"|"executeFence"|"executedFence"|"request"|"response"|"requestShutdown"|"grantShutdown"|"notifyRevision"|"journal"|"journalSpans"|"fetchJournal"|"fetchedJournal"|"journalNotes"|"notifyFenced"|"watchdogArmed"|"handoverData"|"runPreflight"|"preflightResult"|"requestRestart"|"grantRestart"|"readiness"|"checkReadiness"|"checkResource"|"resourceChecked"|"fileReport"|"reload"|"reloaded"|"fetchTicketLeases"|"ticketLeases");
        static encode(message: quorate.PeerMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PeerMessage & quorate.PeerMessage.$Shape;
    }

    namespace PeerMessage {
        interface $Properties {
            propose?: (quorate.Propose.$Properties|null);
            promise?: (quorate.Promise.$Properties|null);
            refuse?: (quorate.Refuse.$Properties|null);
            install?: (quorate.Install.$Properties|null);
            leave?: (quorate.Leave.$Properties|null);
            report?: (quorate.Report.$Properties|null);
            fetchRevision?: (quorate.FetchRevision.$Properties|null);
            revision?: (quorate.RevisionMessage.$Properties|null);
            fetchStatus?: (quorate.ViewOnly.$Properties|null);
            status?: (quorate.StatusMessage.$Properties|null);
            snapshot?: (quorate.Snapshot.$Properties|null);
            changeStatus?: (quorate.ChangeStatus.$Properties|null);
            writeRevision?: (quorate.WriteRevision.$Properties|null);
            acknowledge?: (quorate.Acknowledge.$Properties|null);
            recovered?: (quorate.Recovered.$Properties|null);
            execute?: (quorate.Execute.$Properties|null);
            cancel?: (quorate.Cancel.$Properties|null);
            executed?: (quorate.Executed.$Properties|null);
            executeFence?: (quorate.ExecuteFence.$Properties|null);
            executedFence?: (quorate.ExecutedFence.$Properties|null);
            request?: (quorate.PeerRequest.$Properties|null);
            response?: (quorate.PeerResponse.$Properties|null);
            requestShutdown?: (quorate.ViewOnly.$Properties|null);
            grantShutdown?: (quorate.ViewOnly.$Properties|null);
            notifyRevision?: (quorate.NotifyRevision.$Properties|null);
            journal?: (quorate.JournalEntries.$Properties|null);
            journalSpans?: (quorate.JournalSpans.$Properties|null);
            fetchJournal?: (quorate.JournalSpans.$Properties|null);
            fetchedJournal?: (quorate.JournalEntries.$Properties|null);
            journalNotes?: (quorate.JournalNotes.$Properties|null);
            notifyFenced?: (quorate.NotifyFenced.$Properties|null);
            watchdogArmed?: (quorate.WatchdogArmed.$Properties|null);
            handoverData?: (quorate.HandoverData.$Properties|null);
            runPreflight?: (quorate.RunPreflight.$Properties|null);
            preflightResult?: (quorate.PreflightResult.$Properties|null);
            requestRestart?: (quorate.RequestRestart.$Properties|null);
            grantRestart?: (quorate.ViewOnly.$Properties|null);
            readiness?: (quorate.Readiness.$Properties|null);
            checkReadiness?: (quorate.ReadinessRound.$Properties|null);
            checkResource?: (quorate.RelayedResourceCheck.$Properties|null);
            resourceChecked?: (quorate.ResourceChecked.$Properties|null);
            fileReport?: (quorate.FileReport.$Properties|null);
            reload?: (quorate.Reload.$Properties|null);
            reloaded?: (quorate.Reloaded.$Properties|null);
            fetchTicketLeases?: (quorate.FetchTicketLeases.$Properties|null);
            ticketLeases?: (quorate.TicketLeases.$Properties|null);
            kind?: ("propose"|"promise"|"refuse"|"install"|"leave"|"report"|"fetchRevision"|"revision"|"fetchStatus"|"status"|"snapshot"|"changeStatus"|"writeRevision"|"acknowledge"|"recovered"|"execute"|"cancel"|"executed"|"executeFence"|"executedFence"|"request"|"response"|"requestShutdown"|"grantShutdown"|"notifyRevision"|"journal"|"journalSpans"|"fetchJournal"|"fetchedJournal"|"journalNotes"|"notifyFenced"|"watchdogArmed"|"handoverData"|"runPreflight"|"preflightResult"|"requestRestart"|"grantRestart"|"readiness"|"checkReadiness"|"checkResource"|"resourceChecked"|"fileReport"|"reload"|"reloaded"|"fetchTicketLeases"|"ticketLeases");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          propose?: quorate.Propose.$Shape|null;
          promise?: quorate.Promise.$Shape|null;
          refuse?: quorate.Refuse.$Shape|null;
          install?: quorate.Install.$Shape|null;
          leave?: quorate.Leave.$Shape|null;
          report?: quorate.Report.$Shape|null;
          fetchRevision?: quorate.FetchRevision.$Shape|null;
          revision?: quorate.RevisionMessage.$Shape|null;
          fetchStatus?: quorate.ViewOnly.$Shape|null;
          status?: quorate.StatusMessage.$Shape|null;
          snapshot?: quorate.Snapshot.$Shape|null;
          changeStatus?: quorate.ChangeStatus.$Shape|null;
          writeRevision?: quorate.WriteRevision.$Shape|null;
          acknowledge?: quorate.Acknowledge.$Shape|null;
          recovered?: quorate.Recovered.$Shape|null;
          execute?: quorate.Execute.$Shape|null;
          cancel?: quorate.Cancel.$Shape|null;
          executed?: quorate.Executed.$Shape|null;
          executeFence?: quorate.ExecuteFence.$Shape|null;
          executedFence?: quorate.ExecutedFence.$Shape|null;
          request?: quorate.PeerRequest.$Shape|null;
          response?: quorate.PeerResponse.$Shape|null;
          requestShutdown?: quorate.ViewOnly.$Shape|null;
          grantShutdown?: quorate.ViewOnly.$Shape|null;
          notifyRevision?: quorate.NotifyRevision.$Shape|null;
          journal?: quorate.JournalEntries.$Shape|null;
          journalSpans?: quorate.JournalSpans.$Shape|null;
          fetchJournal?: quorate.JournalSpans.$Shape|null;
          fetchedJournal?: quorate.JournalEntries.$Shape|null;
          journalNotes?: quorate.JournalNotes.$Shape|null;
          notifyFenced?: quorate.NotifyFenced.$Shape|null;
          watchdogArmed?: quorate.WatchdogArmed.$Shape|null;
          handoverData?: quorate.HandoverData.$Shape|null;
          runPreflight?: quorate.RunPreflight.$Shape|null;
          preflightResult?: quorate.PreflightResult.$Shape|null;
          requestRestart?: quorate.RequestRestart.$Shape|null;
          grantRestart?: quorate.ViewOnly.$Shape|null;
          readiness?: quorate.Readiness.$Shape|null;
          checkReadiness?: quorate.ReadinessRound.$Shape|null;
          checkResource?: quorate.RelayedResourceCheck.$Shape|null;
          resourceChecked?: quorate.ResourceChecked.$Shape|null;
          fileReport?: quorate.FileReport.$Shape|null;
          reload?: quorate.Reload.$Shape|null;
          reloaded?: quorate.Reloaded.$Shape|null;
          fetchTicketLeases?: quorate.FetchTicketLeases.$Shape|null;
          ticketLeases?: quorate.TicketLeases.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "propose"; propose: quorate.Propose.$Shape; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "promise"; propose?: null; promise: quorate.Promise.$Shape; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "refuse"; propose?: null; promise?: null; refuse: quorate.Refuse.$Shape; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "install"; propose?: null; promise?: null; refuse?: null; install: quorate.Install.$Shape; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "leave"; propose?: null; promise?: null; refuse?: null; install?: null; leave: quorate.Leave.$Shape; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "report"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report: quorate.Report.$Shape; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "fetchRevision"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision: quorate.FetchRevision.$Shape; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "revision"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision: quorate.RevisionMessage.$Shape; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "fetchStatus"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus: quorate.ViewOnly.$Shape; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "status"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status: quorate.StatusMessage.$Shape; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "snapshot"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot: quorate.Snapshot.$Shape; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "changeStatus"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus: quorate.ChangeStatus.$Shape; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "writeRevision"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision: quorate.WriteRevision.$Shape; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "acknowledge"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge: quorate.Acknowledge.$Shape; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "recovered"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered: quorate.Recovered.$Shape; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "execute"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute: quorate.Execute.$Shape; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "cancel"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel: quorate.Cancel.$Shape; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "executed"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed: quorate.Executed.$Shape; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "executeFence"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence: quorate.ExecuteFence.$Shape; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "executedFence"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence: quorate.ExecutedFence.$Shape; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "request"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request: quorate.PeerRequest.$Shape; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "response"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response: quorate.PeerResponse.$Shape; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "requestShutdown"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown: quorate.ViewOnly.$Shape; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "grantShutdown"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown: quorate.ViewOnly.$Shape; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "notifyRevision"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision: quorate.NotifyRevision.$Shape; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "journal"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal: quorate.JournalEntries.$Shape; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "journalSpans"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans: quorate.JournalSpans.$Shape; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "fetchJournal"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal: quorate.JournalSpans.$Shape; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "fetchedJournal"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal: quorate.JournalEntries.$Shape; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "journalNotes"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes: quorate.JournalNotes.$Shape; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "notifyFenced"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced: quorate.NotifyFenced.$Shape; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "watchdogArmed"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed: quorate.WatchdogArmed.$Shape; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "handoverData"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData: quorate.HandoverData.$Shape; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "runPreflight"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight: quorate.RunPreflight.$Shape; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "preflightResult"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult: quorate.PreflightResult.$Shape; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "requestRestart"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart: quorate.RequestRestart.$Shape; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "grantRestart"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart: quorate.ViewOnly.$Shape; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "readiness"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness: quorate.Readiness.$Shape; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "checkReadiness"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness: quorate.ReadinessRound.$Shape; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "checkResource"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource: quorate.RelayedResourceCheck.$Shape; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "resourceChecked"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked: quorate.ResourceChecked.$Shape; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "fileReport"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport: quorate.FileReport.$Shape; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "reload"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload: quorate.Reload.$Shape; reloaded?: null; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "reloaded"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded: quorate.Reloaded.$Shape; fetchTicketLeases?: null; ticketLeases?: null }|{ kind?: "fetchTicketLeases"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases: quorate.FetchTicketLeases.$Shape; ticketLeases?: null }|{ kind?: "ticketLeases"; propose?: null; promise?: null; refuse?: null; install?: null; leave?: null; report?: null; fetchRevision?: null; revision?: null; fetchStatus?: null; status?: null; snapshot?: null; changeStatus?: null; writeRevision?: null; acknowledge?: null; recovered?: null; execute?: null; cancel?: null; executed?: null; executeFence?: null; executedFence?: null; request?: null; response?: null; requestShutdown?: null; grantShutdown?: null; notifyRevision?: null; journal?: null; journalSpans?: null; fetchJournal?: null; fetchedJournal?: null; journalNotes?: null; notifyFenced?: null; watchdogArmed?: null; handoverData?: null; runPreflight?: null; preflightResult?: null; requestRestart?: null; grantRestart?: null; readiness?: null; checkReadiness?: null; checkResource?: null; resourceChecked?: null; fileReport?: null; reload?: null; reloaded?: null; fetchTicketLeases?: null; ticketLeases: quorate.TicketLeases.$Shape })
        );
    }

    interface IFetchTicketLeases extends quorate.FetchTicketLeases.$Properties {
    }

    class FetchTicketLeases {
        constructor(properties?: quorate.FetchTicketLeases.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        sentAt: number;
        static encode(message: quorate.FetchTicketLeases.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FetchTicketLeases & quorate.FetchTicketLeases.$Shape;
    }

    namespace FetchTicketLeases {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            sentAt?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FetchTicketLeases.$Properties;
    }

    interface ITicketLeases extends quorate.TicketLeases.$Properties {
    }

    class TicketLeases {
        constructor(properties?: quorate.TicketLeases.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        sentAt: number;
        leases: quorate.TicketLeaseEntry.$Properties[];
        static encode(message: quorate.TicketLeases.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TicketLeases & quorate.TicketLeases.$Shape;
    }

    namespace TicketLeases {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            sentAt?: (number|null);
            leases?: (quorate.TicketLeaseEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TicketLeases.$Properties;
    }

    interface ITicketLeaseList extends quorate.TicketLeaseList.$Properties {
    }

    class TicketLeaseList {
        constructor(properties?: quorate.TicketLeaseList.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.TicketLeaseEntry.$Properties[];
        static encode(message: quorate.TicketLeaseList.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TicketLeaseList & quorate.TicketLeaseList.$Shape;
    }

    namespace TicketLeaseList {
        interface $Properties {
            items?: (quorate.TicketLeaseEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TicketLeaseList.$Properties;
    }

    interface ITicketLeaseEntry extends quorate.TicketLeaseEntry.$Properties {
    }

    class TicketLeaseEntry {
        constructor(properties?: quorate.TicketLeaseEntry.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        value?: (quorate.TicketLease.$Properties|null);
        static encode(message: quorate.TicketLeaseEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TicketLeaseEntry & quorate.TicketLeaseEntry.$Shape;
    }

    namespace TicketLeaseEntry {
        interface $Properties {
            name?: (string|null);
            value?: (quorate.TicketLease.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TicketLeaseEntry.$Properties;
    }

    interface ITicketLease extends quorate.TicketLease.$Properties {
    }

    class TicketLease {
        constructor(properties?: quorate.TicketLease.$Properties);
        $unknowns?: Uint8Array[];
        nonce: string;
        remainingMs: number;
        static encode(message: quorate.TicketLease.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TicketLease & quorate.TicketLease.$Shape;
    }

    namespace TicketLease {
        interface $Properties {
            nonce?: (string|null);
            remainingMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TicketLease.$Properties;
    }

    interface IFileReport extends quorate.FileReport.$Properties {
    }

    class FileReport {
        constructor(properties?: quorate.FileReport.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        report: string;
        static encode(message: quorate.FileReport.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FileReport & quorate.FileReport.$Shape;
    }

    namespace FileReport {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            report?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FileReport.$Properties;
    }

    interface IReload extends quorate.Reload.$Properties {
    }

    class Reload {
        constructor(properties?: quorate.Reload.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        id: number;
        resource: string;
        static encode(message: quorate.Reload.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Reload & quorate.Reload.$Shape;
    }

    namespace Reload {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            id?: (number|null);
            resource?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Reload.$Properties;
    }

    interface IReloaded extends quorate.Reloaded.$Properties {
    }

    class Reloaded {
        constructor(properties?: quorate.Reloaded.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        id: number;
        error: string;
        static encode(message: quorate.Reloaded.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Reloaded & quorate.Reloaded.$Shape;
    }

    namespace Reloaded {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            id?: (number|null);
            error?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Reloaded.$Properties;
    }

    interface IRequestRestart extends quorate.RequestRestart.$Properties {
    }

    class RequestRestart {
        constructor(properties?: quorate.RequestRestart.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        timeoutMs: number;
        static encode(message: quorate.RequestRestart.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RequestRestart & quorate.RequestRestart.$Shape;
    }

    namespace RequestRestart {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            timeoutMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RequestRestart.$Properties;
    }

    interface IWatchdogArmed extends quorate.WatchdogArmed.$Properties {
    }

    class WatchdogArmed {
        constructor(properties?: quorate.WatchdogArmed.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        watchdogMs: number;
        static encode(message: quorate.WatchdogArmed.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WatchdogArmed & quorate.WatchdogArmed.$Shape;
    }

    namespace WatchdogArmed {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            watchdogMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.WatchdogArmed.$Properties;
    }

    interface IReadiness extends quorate.Readiness.$Properties {
    }

    class Readiness {
        constructor(properties?: quorate.Readiness.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        attributes: quorate.StringEntry.$Properties[];
        round: number;
        static encode(message: quorate.Readiness.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Readiness & quorate.Readiness.$Shape;
    }

    namespace Readiness {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            attributes?: (quorate.StringEntry.$Properties[]|null);
            round?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Readiness.$Properties;
    }

    interface IReadinessRound extends quorate.ReadinessRound.$Properties {
    }

    class ReadinessRound {
        constructor(properties?: quorate.ReadinessRound.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        round: number;
        static encode(message: quorate.ReadinessRound.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ReadinessRound & quorate.ReadinessRound.$Shape;
    }

    namespace ReadinessRound {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            round?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ReadinessRound.$Properties;
    }

    interface IRelayedResourceCheck extends quorate.RelayedResourceCheck.$Properties {
    }

    class RelayedResourceCheck {
        constructor(properties?: quorate.RelayedResourceCheck.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        node: string;
        id: number;
        operation?: (quorate.OperationSpec.$Properties|null);
        static encode(message: quorate.RelayedResourceCheck.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RelayedResourceCheck & quorate.RelayedResourceCheck.$Shape;
    }

    namespace RelayedResourceCheck {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            node?: (string|null);
            id?: (number|null);
            operation?: (quorate.OperationSpec.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RelayedResourceCheck.$Properties;
    }

    interface IResourceChecked extends quorate.ResourceChecked.$Properties {
    }

    class ResourceChecked {
        constructor(properties?: quorate.ResourceChecked.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        node: string;
        id: number;
        response?: (quorate.Response.$Properties|null);
        static encode(message: quorate.ResourceChecked.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ResourceChecked & quorate.ResourceChecked.$Shape;
    }

    namespace ResourceChecked {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            node?: (string|null);
            id?: (number|null);
            response?: (quorate.Response.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          view?: quorate.ViewId.$Shape|null;
          node?: string|null;
          id?: number|null;
          response?: quorate.Response.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IHandoverData extends quorate.HandoverData.$Properties {
    }

    class HandoverData {
        constructor(properties?: quorate.HandoverData.$Properties);
        $unknowns?: Uint8Array[];
        resource: string;
        text: string;
        static encode(message: quorate.HandoverData.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.HandoverData & quorate.HandoverData.$Shape;
    }

    namespace HandoverData {
        interface $Properties {
            resource?: (string|null);
            text?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.HandoverData.$Properties;
    }

    interface IPropose extends quorate.Propose.$Properties {
    }

    class Propose {
        constructor(properties?: quorate.Propose.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        members: quorate.Member.$Properties[];
        static encode(message: quorate.Propose.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Propose & quorate.Propose.$Shape;
    }

    namespace Propose {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            members?: (quorate.Member.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Propose.$Properties;
    }

    interface IPromise extends quorate.Promise.$Properties {
    }

    class Promise {
        constructor(properties?: quorate.Promise.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        allSeen: boolean;
        static encode(message: quorate.Promise.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Promise & quorate.Promise.$Shape;
    }

    namespace Promise {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            allSeen?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Promise.$Properties;
    }

    interface IRefuse extends quorate.Refuse.$Properties {
    }

    class Refuse {
        constructor(properties?: quorate.Refuse.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        promised: number;
        static encode(message: quorate.Refuse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Refuse & quorate.Refuse.$Shape;
    }

    namespace Refuse {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            promised?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Refuse.$Properties;
    }

    interface IInstall extends quorate.Install.$Properties {
    }

    class Install {
        constructor(properties?: quorate.Install.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        members: quorate.Member.$Properties[];
        allSeen: boolean;
        static encode(message: quorate.Install.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Install & quorate.Install.$Shape;
    }

    namespace Install {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            members?: (quorate.Member.$Properties[]|null);
            allSeen?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Install.$Properties;
    }

    interface ILeave extends quorate.Leave.$Properties {
    }

    class Leave {
        constructor(properties?: quorate.Leave.$Properties);
        $unknowns?: Uint8Array[];
        static encode(message: quorate.Leave.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Leave & quorate.Leave.$Shape;
    }

    namespace Leave {
        interface $Properties {
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Leave.$Properties;
    }

    interface INotifyFenced extends quorate.NotifyFenced.$Properties {
    }

    class NotifyFenced {
        constructor(properties?: quorate.NotifyFenced.$Properties);
        $unknowns?: Uint8Array[];
        incarnation: number;
        static encode(message: quorate.NotifyFenced.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.NotifyFenced & quorate.NotifyFenced.$Shape;
    }

    namespace NotifyFenced {
        interface $Properties {
            incarnation?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.NotifyFenced.$Properties;
    }

    interface INotifyRevision extends quorate.NotifyRevision.$Properties {
    }

    class NotifyRevision {
        constructor(properties?: quorate.NotifyRevision.$Properties);
        $unknowns?: Uint8Array[];
        revision?: (quorate.Revision.$Properties|null);
        static encode(message: quorate.NotifyRevision.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.NotifyRevision & quorate.NotifyRevision.$Shape;
    }

    namespace NotifyRevision {
        interface $Properties {
            revision?: (quorate.Revision.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          revision?: quorate.Revision.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IReport extends quorate.Report.$Properties {
    }

    class Report {
        constructor(properties?: quorate.Report.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        report?: (quorate.MemberReport.$Properties|null);
        static encode(message: quorate.Report.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Report & quorate.Report.$Shape;
    }

    namespace Report {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            report?: (quorate.MemberReport.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Report.$Properties;
    }

    enum StorageHealth {
        STORAGE_HEALTH_UNSPECIFIED = 0,
        STORAGE_HEALTH_INTACT = 1,
        STORAGE_HEALTH_EMPTY = 2,
        STORAGE_HEALTH_DAMAGED = 3
    }

    interface IRecovered extends quorate.Recovered.$Properties {
    }

    class Recovered {
        constructor(properties?: quorate.Recovered.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        number: number;
        static encode(message: quorate.Recovered.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Recovered & quorate.Recovered.$Shape;
    }

    namespace Recovered {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            number?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Recovered.$Properties;
    }

    interface IMemberReport extends quorate.MemberReport.$Properties {
    }

    class MemberReport {
        constructor(properties?: quorate.MemberReport.$Properties);
        $unknowns?: Uint8Array[];
        revision?: (quorate.RevisionVersion.$Properties|null);
        versions: quorate.RevisionVersion.$Properties[];
        storageHealth: quorate.StorageHealth;
        damage: string[];
        nodeStatus?: (quorate.NodeStatus.$Properties|null);
        statusView?: (quorate.ViewId.$Properties|null);
        statusNumber: number;
        peerExits: quorate.PeerExit.$Properties[];
        highestCallId: number;
        lastSeen: quorate.LastSeen.$Properties[];
        incomingMigrations: quorate.IncomingMigration.$Properties[];
        confirmedFencings: string[];
        revokedGrants?: (quorate.NameList.$Properties|null);
        ticketLeases?: (quorate.TicketLeaseList.$Properties|null);
        static encode(message: quorate.MemberReport.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.MemberReport & quorate.MemberReport.$Shape;
    }

    namespace MemberReport {
        interface $Properties {
            revision?: (quorate.RevisionVersion.$Properties|null);
            versions?: (quorate.RevisionVersion.$Properties[]|null);
            storageHealth?: (quorate.StorageHealth|null);
            damage?: (string[]|null);
            nodeStatus?: (quorate.NodeStatus.$Properties|null);
            statusView?: (quorate.ViewId.$Properties|null);
            statusNumber?: (number|null);
            peerExits?: (quorate.PeerExit.$Properties[]|null);
            highestCallId?: (number|null);
            lastSeen?: (quorate.LastSeen.$Properties[]|null);
            incomingMigrations?: (quorate.IncomingMigration.$Properties[]|null);
            confirmedFencings?: (string[]|null);
            revokedGrants?: (quorate.NameList.$Properties|null);
            ticketLeases?: (quorate.TicketLeaseList.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.MemberReport.$Properties;
    }

    interface IIncomingMigration extends quorate.IncomingMigration.$Properties {
    }

    class IncomingMigration {
        constructor(properties?: quorate.IncomingMigration.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        incarnation: number;
        operations: string[];
        static encode(message: quorate.IncomingMigration.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.IncomingMigration & quorate.IncomingMigration.$Shape;
    }

    namespace IncomingMigration {
        interface $Properties {
            node?: (string|null);
            incarnation?: (number|null);
            operations?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.IncomingMigration.$Properties;
    }

    interface ILastSeen extends quorate.LastSeen.$Properties {
    }

    class LastSeen {
        constructor(properties?: quorate.LastSeen.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        agoMs: number;
        claimLeftMs?: (number|null);
        static encode(message: quorate.LastSeen.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.LastSeen & quorate.LastSeen.$Shape;
    }

    namespace LastSeen {
        interface $Properties {
            node?: (string|null);
            agoMs?: (number|null);
            claimLeftMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.LastSeen.$Properties;
    }

    interface IPeerExit extends quorate.PeerExit.$Properties {
    }

    class PeerExit {
        constructor(properties?: quorate.PeerExit.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        incarnation: number;
        agoMs: number;
        static encode(message: quorate.PeerExit.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PeerExit & quorate.PeerExit.$Shape;
    }

    namespace PeerExit {
        interface $Properties {
            node?: (string|null);
            incarnation?: (number|null);
            agoMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.PeerExit.$Properties;
    }

    interface IFetchRevision extends quorate.FetchRevision.$Properties {
    }

    class FetchRevision {
        constructor(properties?: quorate.FetchRevision.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        version?: (quorate.RevisionVersion.$Properties|null);
        static encode(message: quorate.FetchRevision.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FetchRevision & quorate.FetchRevision.$Shape;
    }

    namespace FetchRevision {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            version?: (quorate.RevisionVersion.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FetchRevision.$Properties;
    }

    interface IRevisionMessage extends quorate.RevisionMessage.$Properties {
    }

    class RevisionMessage {
        constructor(properties?: quorate.RevisionMessage.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        revision?: (quorate.Revision.$Properties|null);
        static encode(message: quorate.RevisionMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RevisionMessage & quorate.RevisionMessage.$Shape;
    }

    namespace RevisionMessage {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            revision?: (quorate.Revision.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          view?: quorate.ViewId.$Shape|null;
          revision?: quorate.Revision.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IStatusMessage extends quorate.StatusMessage.$Properties {
    }

    class StatusMessage {
        constructor(properties?: quorate.StatusMessage.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        status?: (quorate.ClusterStatus.$Properties|null);
        static encode(message: quorate.StatusMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.StatusMessage & quorate.StatusMessage.$Shape;
    }

    namespace StatusMessage {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            status?: (quorate.ClusterStatus.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          view?: quorate.ViewId.$Shape|null;
          status?: quorate.ClusterStatus.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface ISnapshot extends quorate.Snapshot.$Properties {
    }

    class Snapshot {
        constructor(properties?: quorate.Snapshot.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        number: number;
        status?: (quorate.ClusterStatus.$Properties|null);
        static encode(message: quorate.Snapshot.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Snapshot & quorate.Snapshot.$Shape;
    }

    namespace Snapshot {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            number?: (number|null);
            status?: (quorate.ClusterStatus.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          view?: quorate.ViewId.$Shape|null;
          number?: number|null;
          status?: quorate.ClusterStatus.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IChangeStatus extends quorate.ChangeStatus.$Properties {
    }

    class ChangeStatus {
        constructor(properties?: quorate.ChangeStatus.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        number: number;
        changes: quorate.StatusChange.$Properties[];
        static encode(message: quorate.ChangeStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ChangeStatus & quorate.ChangeStatus.$Shape;
    }

    namespace ChangeStatus {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            number?: (number|null);
            changes?: (quorate.StatusChange.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          view?: quorate.ViewId.$Shape|null;
          number?: number|null;
          changes?: quorate.StatusChange.$Shape[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IStatusChange extends quorate.StatusChange.$Properties {
    }

    class StatusChange {
        constructor(properties?: quorate.StatusChange.$Properties);
        $unknowns?: Uint8Array[];
        operation?: (quorate.OperationChange.$Properties|null);
        clearOperations?: (quorate.ClearOperationsChange.$Properties|null);
        attributes?: (quorate.AttributesRequest.$Properties|null);
        node?: (quorate.NodeChange.$Properties|null);
        fencing?: (quorate.FencingChange.$Properties|null);
        oneShotRequests?: (quorate.OneShotRequestsChange.$Properties|null);
        requestApplied?: (quorate.RequestAppliedChange.$Properties|null);
        quorum?: (quorate.QuorumChange.$Properties|null);
        watchdog?: (quorate.WatchdogChange.$Properties|null);
        leases?: (quorate.LeasesChange.$Properties|null);
        scheduler?: (quorate.SchedulerHealth.$Properties|null);
        ticket?: (quorate.TicketChange.$Properties|null);
        kind?: ("operation"|"clearOperations"|"attributes"|"node"|"fencing"|"oneShotRequests"|"requestApplied"|"quorum"|"watchdog"|"leases"|"scheduler"|"ticket");
        static encode(message: quorate.StatusChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.StatusChange & quorate.StatusChange.$Shape;
    }

    namespace StatusChange {
        interface $Properties {
            operation?: (quorate.OperationChange.$Properties|null);
            clearOperations?: (quorate.ClearOperationsChange.$Properties|null);
            attributes?: (quorate.AttributesRequest.$Properties|null);
            node?: (quorate.NodeChange.$Properties|null);
            fencing?: (quorate.FencingChange.$Properties|null);
            oneShotRequests?: (quorate.OneShotRequestsChange.$Properties|null);
            requestApplied?: (quorate.RequestAppliedChange.$Properties|null);
            quorum?: (quorate.QuorumChange.$Properties|null);
            watchdog?: (quorate.WatchdogChange.$Properties|null);
            leases?: (quorate.LeasesChange.$Properties|null);
            scheduler?: (quorate.SchedulerHealth.$Properties|null);
            ticket?: (quorate.TicketChange.$Properties|null);
            kind?: ("operation"|"clearOperations"|"attributes"|"node"|"fencing"|"oneShotRequests"|"requestApplied"|"quorum"|"watchdog"|"leases"|"scheduler"|"ticket");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          operation?: quorate.OperationChange.$Shape|null;
          clearOperations?: quorate.ClearOperationsChange.$Shape|null;
          attributes?: quorate.AttributesRequest.$Shape|null;
          node?: quorate.NodeChange.$Shape|null;
          fencing?: quorate.FencingChange.$Shape|null;
          oneShotRequests?: quorate.OneShotRequestsChange.$Shape|null;
          requestApplied?: quorate.RequestAppliedChange.$Shape|null;
          quorum?: quorate.QuorumChange.$Shape|null;
          watchdog?: quorate.WatchdogChange.$Shape|null;
          leases?: quorate.LeasesChange.$Shape|null;
          scheduler?: quorate.SchedulerHealth.$Shape|null;
          ticket?: quorate.TicketChange.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; operation?: null; clearOperations?: null; attributes?: null; node?: null; fencing?: null; oneShotRequests?: null; requestApplied?: null; quorum?: null; watchdog?: null; leases?: null; scheduler?: null; ticket?: null }|{ kind?: "operation"; operation: quorate.OperationChange.$Shape; clearOperations?: null; attributes?: null; node?: null; fencing?: null; oneShotRequests?: null; requestApplied?: null; quorum?: null; watchdog?: null; leases?: null; scheduler?: null; ticket?: null }|{ kind?: "clearOperations"; operation?: null; clearOperations: quorate.ClearOperationsChange.$Shape; attributes?: null; node?: null; fencing?: null; oneShotRequests?: null; requestApplied?: null; quorum?: null; watchdog?: null; leases?: null; scheduler?: null; ticket?: null }|{ kind?: "attributes"; operation?: null; clearOperations?: null; attributes: quorate.AttributesRequest.$Shape; node?: null; fencing?: null; oneShotRequests?: null; requestApplied?: null; quorum?: null; watchdog?: null; leases?: null; scheduler?: null; ticket?: null }|{ kind?: "node"; operation?: null; clearOperations?: null; attributes?: null; node: quorate.NodeChange.$Shape; fencing?: null; oneShotRequests?: null; requestApplied?: null; quorum?: null; watchdog?: null; leases?: null; scheduler?: null; ticket?: null }|{ kind?: "fencing"; operation?: null; clearOperations?: null; attributes?: null; node?: null; fencing: quorate.FencingChange.$Shape; oneShotRequests?: null; requestApplied?: null; quorum?: null; watchdog?: null; leases?: null; scheduler?: null; ticket?: null }|{ kind?: "oneShotRequests"; operation?: null; clearOperations?: null; attributes?: null; node?: null; fencing?: null; oneShotRequests: quorate.OneShotRequestsChange.$Shape; requestApplied?: null; quorum?: null; watchdog?: null; leases?: null; scheduler?: null; ticket?: null }|{ kind?: "requestApplied"; operation?: null; clearOperations?: null; attributes?: null; node?: null; fencing?: null; oneShotRequests?: null; requestApplied: quorate.RequestAppliedChange.$Shape; quorum?: null; watchdog?: null; leases?: null; scheduler?: null; ticket?: null }|{ kind?: "quorum"; operation?: null; clearOperations?: null; attributes?: null; node?: null; fencing?: null; oneShotRequests?: null; requestApplied?: null; quorum: quorate.QuorumChange.$Shape; watchdog?: null; leases?: null; scheduler?: null; ticket?: null }|{ kind?: "watchdog"; operation?: null; clearOperations?: null; attributes?: null; node?: null; fencing?: null; oneShotRequests?: null; requestApplied?: null; quorum?: null; watchdog: quorate.WatchdogChange.$Shape; leases?: null; scheduler?: null; ticket?: null }|{ kind?: "leases"; operation?: null; clearOperations?: null; attributes?: null; node?: null; fencing?: null; oneShotRequests?: null; requestApplied?: null; quorum?: null; watchdog?: null; leases: quorate.LeasesChange.$Shape; scheduler?: null; ticket?: null }|{ kind?: "scheduler"; operation?: null; clearOperations?: null; attributes?: null; node?: null; fencing?: null; oneShotRequests?: null; requestApplied?: null; quorum?: null; watchdog?: null; leases?: null; scheduler: quorate.SchedulerHealth.$Shape; ticket?: null }|{ kind?: "ticket"; operation?: null; clearOperations?: null; attributes?: null; node?: null; fencing?: null; oneShotRequests?: null; requestApplied?: null; quorum?: null; watchdog?: null; leases?: null; scheduler?: null; ticket: quorate.TicketChange.$Shape })
        );
    }

    interface ITicketChange extends quorate.TicketChange.$Properties {
    }

    class TicketChange {
        constructor(properties?: quorate.TicketChange.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        status?: (quorate.TicketStatus.$Properties|null);
        static encode(message: quorate.TicketChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.TicketChange & quorate.TicketChange.$Shape;
    }

    namespace TicketChange {
        interface $Properties {
            name?: (string|null);
            status?: (quorate.TicketStatus.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.TicketChange.$Properties;
    }

    interface ILeasesChange extends quorate.LeasesChange.$Properties {
    }

    class LeasesChange {
        constructor(properties?: quorate.LeasesChange.$Properties);
        $unknowns?: Uint8Array[];
        status?: (quorate.LeaseStatus.$Properties|null);
        static encode(message: quorate.LeasesChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.LeasesChange & quorate.LeasesChange.$Shape;
    }

    namespace LeasesChange {
        interface $Properties {
            status?: (quorate.LeaseStatus.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.LeasesChange.$Properties;
    }

    interface IWatchdogChange extends quorate.WatchdogChange.$Properties {
    }

    class WatchdogChange {
        constructor(properties?: quorate.WatchdogChange.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        watchdogMs: number;
        static encode(message: quorate.WatchdogChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WatchdogChange & quorate.WatchdogChange.$Shape;
    }

    namespace WatchdogChange {
        interface $Properties {
            node?: (string|null);
            watchdogMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.WatchdogChange.$Properties;
    }

    interface IQuorumChange extends quorate.QuorumChange.$Properties {
    }

    class QuorumChange {
        constructor(properties?: quorate.QuorumChange.$Properties);
        $unknowns?: Uint8Array[];
        status?: (quorate.QuorumStatus.$Properties|null);
        static encode(message: quorate.QuorumChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.QuorumChange & quorate.QuorumChange.$Shape;
    }

    namespace QuorumChange {
        interface $Properties {
            status?: (quorate.QuorumStatus.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.QuorumChange.$Properties;
    }

    interface IOperationChange extends quorate.OperationChange.$Properties {
    }

    class OperationChange {
        constructor(properties?: quorate.OperationChange.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        key: string;
        record?: (quorate.OperationRecord.$Properties|null);
        static encode(message: quorate.OperationChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OperationChange & quorate.OperationChange.$Shape;
    }

    namespace OperationChange {
        interface $Properties {
            node?: (string|null);
            key?: (string|null);
            record?: (quorate.OperationRecord.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.OperationChange.$Properties;
    }

    interface IClearOperationsChange extends quorate.ClearOperationsChange.$Properties {
    }

    class ClearOperationsChange {
        constructor(properties?: quorate.ClearOperationsChange.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        keys: string[];
        static encode(message: quorate.ClearOperationsChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ClearOperationsChange & quorate.ClearOperationsChange.$Shape;
    }

    namespace ClearOperationsChange {
        interface $Properties {
            node?: (string|null);
            keys?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ClearOperationsChange.$Properties;
    }

    interface INodeChange extends quorate.NodeChange.$Properties {
    }

    class NodeChange {
        constructor(properties?: quorate.NodeChange.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        status?: (quorate.NodeStatus.$Properties|null);
        static encode(message: quorate.NodeChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.NodeChange & quorate.NodeChange.$Shape;
    }

    namespace NodeChange {
        interface $Properties {
            node?: (string|null);
            status?: (quorate.NodeStatus.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.NodeChange.$Properties;
    }

    interface IFencingChange extends quorate.FencingChange.$Properties {
    }

    class FencingChange {
        constructor(properties?: quorate.FencingChange.$Properties);
        $unknowns?: Uint8Array[];
        record?: (quorate.FencingRecord.$Properties|null);
        static encode(message: quorate.FencingChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.FencingChange & quorate.FencingChange.$Shape;
    }

    namespace FencingChange {
        interface $Properties {
            record?: (quorate.FencingRecord.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.FencingChange.$Properties;
    }

    interface IRequestAppliedChange extends quorate.RequestAppliedChange.$Properties {
    }

    class RequestAppliedChange {
        constructor(properties?: quorate.RequestAppliedChange.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        node?: (string|null);
        static encode(message: quorate.RequestAppliedChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RequestAppliedChange & quorate.RequestAppliedChange.$Shape;
    }

    namespace RequestAppliedChange {
        interface $Properties {
            id?: (string|null);
            node?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.RequestAppliedChange.$Properties;
    }

    interface IOneShotRequestsChange extends quorate.OneShotRequestsChange.$Properties {
    }

    class OneShotRequestsChange {
        constructor(properties?: quorate.OneShotRequestsChange.$Properties);
        $unknowns?: Uint8Array[];
        oneShotRequests: quorate.OneShotRequest.$Properties[];
        static encode(message: quorate.OneShotRequestsChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.OneShotRequestsChange & quorate.OneShotRequestsChange.$Shape;
    }

    namespace OneShotRequestsChange {
        interface $Properties {
            oneShotRequests?: (quorate.OneShotRequest.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          oneShotRequests?: quorate.OneShotRequest.$Shape[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IRunPreflight extends quorate.RunPreflight.$Properties {
    }

    class RunPreflight {
        constructor(properties?: quorate.RunPreflight.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        preflight?: (quorate.Preflight.$Properties|null);
        static encode(message: quorate.RunPreflight.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.RunPreflight & quorate.RunPreflight.$Shape;
    }

    namespace RunPreflight {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            preflight?: (quorate.Preflight.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          view?: quorate.ViewId.$Shape|null;
          preflight?: quorate.Preflight.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IPreflight extends quorate.Preflight.$Properties {
    }

    class Preflight {
        constructor(properties?: quorate.Preflight.$Properties);
        $unknowns?: Uint8Array[];
        id: string;
        links: quorate.PreflightLink.$Properties[];
        witness?: (quorate.WitnessOptions.$Properties|null);
        etcd?: (quorate.EtcdTest.$Properties|null);
        static encode(message: quorate.Preflight.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Preflight & quorate.Preflight.$Shape;
    }

    namespace Preflight {
        interface $Properties {
            id?: (string|null);
            links?: (quorate.PreflightLink.$Properties[]|null);
            witness?: (quorate.WitnessOptions.$Properties|null);
            etcd?: (quorate.EtcdTest.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          id?: string|null;
          links?: quorate.PreflightLink.$Shape[]|null;
          witness?: quorate.WitnessOptions.$Shape|null;
          etcd?: quorate.EtcdTest.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IEtcdTest extends quorate.EtcdTest.$Properties {
    }

    class EtcdTest {
        constructor(properties?: quorate.EtcdTest.$Properties);
        $unknowns?: Uint8Array[];
        options?: (quorate.EtcdOptions.$Properties|null);
        isRegistered: boolean;
        static encode(message: quorate.EtcdTest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.EtcdTest & quorate.EtcdTest.$Shape;
    }

    namespace EtcdTest {
        interface $Properties {
            options?: (quorate.EtcdOptions.$Properties|null);
            isRegistered?: (boolean|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.EtcdTest.$Properties;
    }

    interface IPreflightLink extends quorate.PreflightLink.$Properties {
    }

    class PreflightLink {
        constructor(properties?: quorate.PreflightLink.$Properties);
        $unknowns?: Uint8Array[];
        link: number;
        address: string;
        peers: quorate.PreflightPeer.$Properties[];
        static encode(message: quorate.PreflightLink.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PreflightLink & quorate.PreflightLink.$Shape;
    }

    namespace PreflightLink {
        interface $Properties {
            link?: (number|null);
            address?: (string|null);
            peers?: (quorate.PreflightPeer.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.PreflightLink.$Properties;
    }

    interface IPreflightPeer extends quorate.PreflightPeer.$Properties {
    }

    class PreflightPeer {
        constructor(properties?: quorate.PreflightPeer.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        address: string;
        static encode(message: quorate.PreflightPeer.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PreflightPeer & quorate.PreflightPeer.$Shape;
    }

    namespace PreflightPeer {
        interface $Properties {
            node?: (string|null);
            address?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.PreflightPeer.$Properties;
    }

    interface IPreflightResult extends quorate.PreflightResult.$Properties {
    }

    class PreflightResult {
        constructor(properties?: quorate.PreflightResult.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        id: string;
        problem: string;
        static encode(message: quorate.PreflightResult.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PreflightResult & quorate.PreflightResult.$Shape;
    }

    namespace PreflightResult {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            id?: (string|null);
            problem?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.PreflightResult.$Properties;
    }

    interface IWriteRevision extends quorate.WriteRevision.$Properties {
    }

    class WriteRevision {
        constructor(properties?: quorate.WriteRevision.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        number: number;
        revision?: (quorate.Revision.$Properties|null);
        static encode(message: quorate.WriteRevision.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WriteRevision & quorate.WriteRevision.$Shape;
    }

    namespace WriteRevision {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            number?: (number|null);
            revision?: (quorate.Revision.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          view?: quorate.ViewId.$Shape|null;
          number?: number|null;
          revision?: quorate.Revision.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IAcknowledge extends quorate.Acknowledge.$Properties {
    }

    class Acknowledge {
        constructor(properties?: quorate.Acknowledge.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        number: number;
        error: string;
        static encode(message: quorate.Acknowledge.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Acknowledge & quorate.Acknowledge.$Shape;
    }

    namespace Acknowledge {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            number?: (number|null);
            error?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Acknowledge.$Properties;
    }

    interface IExecute extends quorate.Execute.$Properties {
    }

    class Execute {
        constructor(properties?: quorate.Execute.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        callId: number;
        operation?: (quorate.OperationSpec.$Properties|null);
        expectedRc: number;
        digest: string;
        static encode(message: quorate.Execute.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Execute & quorate.Execute.$Shape;
    }

    namespace Execute {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            callId?: (number|null);
            operation?: (quorate.OperationSpec.$Properties|null);
            expectedRc?: (number|null);
            digest?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Execute.$Properties;
    }

    interface ICancel extends quorate.Cancel.$Properties {
    }

    class Cancel {
        constructor(properties?: quorate.Cancel.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        resource: string;
        operation: string;
        interval: number;
        static encode(message: quorate.Cancel.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Cancel & quorate.Cancel.$Shape;
    }

    namespace Cancel {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            resource?: (string|null);
            operation?: (string|null);
            interval?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Cancel.$Properties;
    }

    interface IExecuted extends quorate.Executed.$Properties {
    }

    class Executed {
        constructor(properties?: quorate.Executed.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        record?: (quorate.OperationRecord.$Properties|null);
        static encode(message: quorate.Executed.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.Executed & quorate.Executed.$Shape;
    }

    namespace Executed {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            record?: (quorate.OperationRecord.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.Executed.$Properties;
    }

    interface IExecuteFence extends quorate.ExecuteFence.$Properties {
    }

    class ExecuteFence {
        constructor(properties?: quorate.ExecuteFence.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        correlationId: number;
        run?: (quorate.FenceAgentSpec.$Properties|null);
        origin?: (quorate.PowerCommandOrigin.$Properties|null);
        static encode(message: quorate.ExecuteFence.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ExecuteFence & quorate.ExecuteFence.$Shape;
    }

    namespace ExecuteFence {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            correlationId?: (number|null);
            run?: (quorate.FenceAgentSpec.$Properties|null);
            origin?: (quorate.PowerCommandOrigin.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ExecuteFence.$Properties;
    }

    interface IPowerCommandOrigin extends quorate.PowerCommandOrigin.$Properties {
    }

    class PowerCommandOrigin {
        constructor(properties?: quorate.PowerCommandOrigin.$Properties);
        $unknowns?: Uint8Array[];
        attempt: string;
        target: string;
        incarnation: number;
        continues: string[];
        static encode(message: quorate.PowerCommandOrigin.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PowerCommandOrigin & quorate.PowerCommandOrigin.$Shape;
    }

    namespace PowerCommandOrigin {
        interface $Properties {
            attempt?: (string|null);
            target?: (string|null);
            incarnation?: (number|null);
            continues?: (string[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.PowerCommandOrigin.$Properties;
    }

    interface IExecutedFence extends quorate.ExecutedFence.$Properties {
    }

    class ExecutedFence {
        constructor(properties?: quorate.ExecutedFence.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        correlationId: number;
        result?: (quorate.FenceAgentResult.$Properties|null);
        static encode(message: quorate.ExecutedFence.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ExecutedFence & quorate.ExecutedFence.$Shape;
    }

    namespace ExecutedFence {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            correlationId?: (number|null);
            result?: (quorate.FenceAgentResult.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ExecutedFence.$Properties;
    }

    interface IPeerRequest extends quorate.PeerRequest.$Properties {
    }

    class PeerRequest {
        constructor(properties?: quorate.PeerRequest.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        id: number;
        author: string;
        request?: (quorate.Request.$Properties|null);
        static encode(message: quorate.PeerRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PeerRequest & quorate.PeerRequest.$Shape;
    }

    namespace PeerRequest {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            id?: (number|null);
            author?: (string|null);
            request?: (quorate.Request.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          view?: quorate.ViewId.$Shape|null;
          id?: number|null;
          author?: string|null;
          request?: quorate.Request.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IPeerResponse extends quorate.PeerResponse.$Properties {
    }

    class PeerResponse {
        constructor(properties?: quorate.PeerResponse.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        id: number;
        response?: (quorate.Response.$Properties|null);
        static encode(message: quorate.PeerResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.PeerResponse & quorate.PeerResponse.$Shape;
    }

    namespace PeerResponse {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            id?: (number|null);
            response?: (quorate.Response.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          view?: quorate.ViewId.$Shape|null;
          id?: number|null;
          response?: quorate.Response.$Shape|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IViewOnly extends quorate.ViewOnly.$Properties {
    }

    class ViewOnly {
        constructor(properties?: quorate.ViewOnly.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        static encode(message: quorate.ViewOnly.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.ViewOnly & quorate.ViewOnly.$Shape;
    }

    namespace ViewOnly {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.ViewOnly.$Properties;
    }

    interface IJournalEntries extends quorate.JournalEntries.$Properties {
    }

    class JournalEntries {
        constructor(properties?: quorate.JournalEntries.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        entries: quorate.JournalEntry.$Properties[];
        static encode(message: quorate.JournalEntries.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JournalEntries & quorate.JournalEntries.$Shape;
    }

    namespace JournalEntries {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            entries?: (quorate.JournalEntry.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          view?: quorate.ViewId.$Shape|null;
          entries?: quorate.JournalEntry.$Shape[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IJournalSpans extends quorate.JournalSpans.$Properties {
    }

    class JournalSpans {
        constructor(properties?: quorate.JournalSpans.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        spans: quorate.JournalSpan.$Properties[];
        static encode(message: quorate.JournalSpans.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JournalSpans & quorate.JournalSpans.$Shape;
    }

    namespace JournalSpans {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            spans?: (quorate.JournalSpan.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.JournalSpans.$Properties;
    }

    interface IJournalNotes extends quorate.JournalNotes.$Properties {
    }

    class JournalNotes {
        constructor(properties?: quorate.JournalNotes.$Properties);
        $unknowns?: Uint8Array[];
        view?: (quorate.ViewId.$Properties|null);
        notes: quorate.JournalNote.$Properties[];
        static encode(message: quorate.JournalNotes.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.JournalNotes & quorate.JournalNotes.$Shape;
    }

    namespace JournalNotes {
        interface $Properties {
            view?: (quorate.ViewId.$Properties|null);
            notes?: (quorate.JournalNote.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          view?: quorate.ViewId.$Shape|null;
          notes?: quorate.JournalNote.$Shape[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IWitnessFrame extends quorate.WitnessFrame.$Properties {
    }

    class WitnessFrame {
        constructor(properties?: quorate.WitnessFrame.$Properties);
        $unknowns?: Uint8Array[];
        hello?: (quorate.WitnessHello.$Properties|null);
        request?: (quorate.WitnessRequest.$Properties|null);
        response?: (quorate.WitnessResponse.$Properties|null);
        goodbye?: (quorate.WitnessGoodbye.$Properties|null);
        stageKey?: (quorate.WitnessKey.$Properties|null);
        commitKey?: (quorate.WitnessKey.$Properties|null);
        keyStored?: (quorate.WitnessKeyStored.$Properties|null);
        kind?: ("hello"|"request"|"response"|"goodbye"|"stageKey"|"commitKey"|"keyStored");
        static encode(message: quorate.WitnessFrame.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WitnessFrame & quorate.WitnessFrame.$Shape;
    }

    namespace WitnessFrame {
        interface $Properties {
            hello?: (quorate.WitnessHello.$Properties|null);
            request?: (quorate.WitnessRequest.$Properties|null);
            response?: (quorate.WitnessResponse.$Properties|null);
            goodbye?: (quorate.WitnessGoodbye.$Properties|null);
            stageKey?: (quorate.WitnessKey.$Properties|null);
            commitKey?: (quorate.WitnessKey.$Properties|null);
            keyStored?: (quorate.WitnessKeyStored.$Properties|null);
            kind?: ("hello"|"request"|"response"|"goodbye"|"stageKey"|"commitKey"|"keyStored");
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          hello?: quorate.WitnessHello.$Shape|null;
          request?: quorate.WitnessRequest.$Shape|null;
          response?: quorate.WitnessResponse.$Shape|null;
          goodbye?: quorate.WitnessGoodbye.$Shape|null;
          stageKey?: quorate.WitnessKey.$Shape|null;
          commitKey?: quorate.WitnessKey.$Shape|null;
          keyStored?: quorate.WitnessKeyStored.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ kind?: undefined; hello?: null; request?: null; response?: null; goodbye?: null; stageKey?: null; commitKey?: null; keyStored?: null }|{ kind?: "hello"; hello: quorate.WitnessHello.$Shape; request?: null; response?: null; goodbye?: null; stageKey?: null; commitKey?: null; keyStored?: null }|{ kind?: "request"; hello?: null; request: quorate.WitnessRequest.$Shape; response?: null; goodbye?: null; stageKey?: null; commitKey?: null; keyStored?: null }|{ kind?: "response"; hello?: null; request?: null; response: quorate.WitnessResponse.$Shape; goodbye?: null; stageKey?: null; commitKey?: null; keyStored?: null }|{ kind?: "goodbye"; hello?: null; request?: null; response?: null; goodbye: quorate.WitnessGoodbye.$Shape; stageKey?: null; commitKey?: null; keyStored?: null }|{ kind?: "stageKey"; hello?: null; request?: null; response?: null; goodbye?: null; stageKey: quorate.WitnessKey.$Shape; commitKey?: null; keyStored?: null }|{ kind?: "commitKey"; hello?: null; request?: null; response?: null; goodbye?: null; stageKey?: null; commitKey: quorate.WitnessKey.$Shape; keyStored?: null }|{ kind?: "keyStored"; hello?: null; request?: null; response?: null; goodbye?: null; stageKey?: null; commitKey?: null; keyStored: quorate.WitnessKeyStored.$Shape })
        );
    }

    interface IWitnessHello extends quorate.WitnessHello.$Properties {
    }

    class WitnessHello {
        constructor(properties?: quorate.WitnessHello.$Properties);
        $unknowns?: Uint8Array[];
        major: number;
        minor: number;
        static encode(message: quorate.WitnessHello.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WitnessHello & quorate.WitnessHello.$Shape;
    }

    namespace WitnessHello {
        interface $Properties {
            major?: (number|null);
            minor?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.WitnessHello.$Properties;
    }

    interface IWitnessRequest extends quorate.WitnessRequest.$Properties {
    }

    class WitnessRequest {
        constructor(properties?: quorate.WitnessRequest.$Properties);
        $unknowns?: Uint8Array[];
        number: number;
        incarnation: number;
        tokenMs: number;
        leaseMs: number;
        algorithm: quorate.WitnessAlgorithm;
        tieBreaker?: (quorate.TieBreaker.$Properties|null);
        nodeIds: quorate.WitnessNodeId.$Properties[];
        view?: (quorate.View.$Properties|null);
        holdsLease: boolean;
        revision?: (quorate.RevisionVersion.$Properties|null);
        reconfiguring: boolean;
        claimMs?: (number|null);
        static encode(message: quorate.WitnessRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WitnessRequest & quorate.WitnessRequest.$Shape;
    }

    namespace WitnessRequest {
        interface $Properties {
            number?: (number|null);
            incarnation?: (number|null);
            tokenMs?: (number|null);
            leaseMs?: (number|null);
            algorithm?: (quorate.WitnessAlgorithm|null);
            tieBreaker?: (quorate.TieBreaker.$Properties|null);
            nodeIds?: (quorate.WitnessNodeId.$Properties[]|null);
            view?: (quorate.View.$Properties|null);
            holdsLease?: (boolean|null);
            revision?: (quorate.RevisionVersion.$Properties|null);
            reconfiguring?: (boolean|null);
            claimMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = {
          number?: number|null;
          incarnation?: number|null;
          tokenMs?: number|null;
          leaseMs?: number|null;
          algorithm?: quorate.WitnessAlgorithm|null;
          tieBreaker?: quorate.TieBreaker.$Shape|null;
          nodeIds?: quorate.WitnessNodeId.$Shape[]|null;
          view?: quorate.View.$Shape|null;
          holdsLease?: boolean|null;
          revision?: quorate.RevisionVersion.$Shape|null;
          reconfiguring?: boolean|null;
          claimMs?: number|null;
          $unknowns?: Uint8Array[];
        };
    }

    interface IWitnessNodeId extends quorate.WitnessNodeId.$Properties {
    }

    class WitnessNodeId {
        constructor(properties?: quorate.WitnessNodeId.$Properties);
        $unknowns?: Uint8Array[];
        name: string;
        value: number;
        static encode(message: quorate.WitnessNodeId.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WitnessNodeId & quorate.WitnessNodeId.$Shape;
    }

    namespace WitnessNodeId {
        interface $Properties {
            name?: (string|null);
            value?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.WitnessNodeId.$Properties;
    }

    interface IWitnessResponse extends quorate.WitnessResponse.$Properties {
    }

    class WitnessResponse {
        constructor(properties?: quorate.WitnessResponse.$Properties);
        $unknowns?: Uint8Array[];
        number: number;
        verdict: quorate.WitnessVerdict;
        leaseMs: number;
        retryMs: number;
        reason: string;
        claimAcknowledged?: (boolean|null);
        otherClaims?: (quorate.WitnessClaims.$Properties|null);
        longestLeaseMs?: (number|null);
        static encode(message: quorate.WitnessResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WitnessResponse & quorate.WitnessResponse.$Shape;
    }

    namespace WitnessResponse {
        interface $Properties {
            number?: (number|null);
            verdict?: (quorate.WitnessVerdict|null);
            leaseMs?: (number|null);
            retryMs?: (number|null);
            reason?: (string|null);
            claimAcknowledged?: (boolean|null);
            otherClaims?: (quorate.WitnessClaims.$Properties|null);
            longestLeaseMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.WitnessResponse.$Properties;
    }

    interface IWitnessClaims extends quorate.WitnessClaims.$Properties {
    }

    class WitnessClaims {
        constructor(properties?: quorate.WitnessClaims.$Properties);
        $unknowns?: Uint8Array[];
        items: quorate.WitnessClaim.$Properties[];
        static encode(message: quorate.WitnessClaims.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WitnessClaims & quorate.WitnessClaims.$Shape;
    }

    namespace WitnessClaims {
        interface $Properties {
            items?: (quorate.WitnessClaim.$Properties[]|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.WitnessClaims.$Properties;
    }

    interface IWitnessClaim extends quorate.WitnessClaim.$Properties {
    }

    class WitnessClaim {
        constructor(properties?: quorate.WitnessClaim.$Properties);
        $unknowns?: Uint8Array[];
        node: string;
        leftMs: number;
        static encode(message: quorate.WitnessClaim.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WitnessClaim & quorate.WitnessClaim.$Shape;
    }

    namespace WitnessClaim {
        interface $Properties {
            node?: (string|null);
            leftMs?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.WitnessClaim.$Properties;
    }

    enum WitnessVerdict {
        WITNESS_VERDICT_UNSPECIFIED = 0,
        WITNESS_VERDICT_GRANTED = 1,
        WITNESS_VERDICT_WAIT = 2,
        WITNESS_VERDICT_REFUSED = 3,
        WITNESS_VERDICT_NOTED = 4
    }

    interface IWitnessKey extends quorate.WitnessKey.$Properties {
    }

    class WitnessKey {
        constructor(properties?: quorate.WitnessKey.$Properties);
        $unknowns?: Uint8Array[];
        number: number;
        key: Uint8Array;
        static encode(message: quorate.WitnessKey.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WitnessKey & quorate.WitnessKey.$Shape;
    }

    namespace WitnessKey {
        interface $Properties {
            number?: (number|null);
            key?: (Uint8Array|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.WitnessKey.$Properties;
    }

    interface IWitnessKeyStored extends quorate.WitnessKeyStored.$Properties {
    }

    class WitnessKeyStored {
        constructor(properties?: quorate.WitnessKeyStored.$Properties);
        $unknowns?: Uint8Array[];
        number: number;
        static encode(message: quorate.WitnessKeyStored.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WitnessKeyStored & quorate.WitnessKeyStored.$Shape;
    }

    namespace WitnessKeyStored {
        interface $Properties {
            number?: (number|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.WitnessKeyStored.$Properties;
    }

    interface IWitnessGoodbye extends quorate.WitnessGoodbye.$Properties {
    }

    class WitnessGoodbye {
        constructor(properties?: quorate.WitnessGoodbye.$Properties);
        $unknowns?: Uint8Array[];
        reason: string;
        static encode(message: quorate.WitnessGoodbye.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): quorate.WitnessGoodbye & quorate.WitnessGoodbye.$Shape;
    }

    namespace WitnessGoodbye {
        interface $Properties {
            reason?: (string|null);
            $unknowns?: Uint8Array[];
        }
        type $Shape = quorate.WitnessGoodbye.$Properties;
    }
}
