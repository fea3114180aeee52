using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Alerts;
using Orchestrator.Cli.Commands.Backups;
using Orchestrator.Cli.Commands.Oidc;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Swarms;

/// <summary><c>orch swarm update</c></summary>
internal static class SwarmUpdateCommand
{
    internal static Command Create(Shell shell)
    {
        var more = new SwarmSpecFlags();
        var backups = new SwarmBackupFlags();
        var notify = new NotifyFlags();
        var floating = new FloatingFlag();
        var oidc = new OidcFlags();
        var locked = new Option<bool?>("--autolock")
        {
            Description = "Change manager autolocking setting (true|false)", Arity = ArgumentArity.ZeroOrOne,
        };
        var expiry = Flags.Text("--cert-expiry", "Validity period for node certificates (ns|us|ms|s|m|h)", "duration");
        var heartbeat = Flags.Text("--dispatcher-heartbeat", "Dispatcher heartbeat period (ns|us|ms|s|m|h)", "duration");
        var lost = Flags.Text(
            "--node-lost-after", "Time from a node's last heartbeat until any of its tasks is replaced (ns|us|ms|s|m|h), or \"default\"",
            "duration");
        var history = Flags.Text("--task-history-limit", "Task history retention limit", "int");
        return new Command("update", "Change cluster settings: HTTPS certificates, alerts, dashboard, logins, proxy, encryption and backups")
            .WithAction(shell, [locked, expiry, heartbeat, lost, history], async (call, stop) =>
        {
            var swarm = await call.Client.GetAsync<Swarm>("/swarm", stop);
            var before = swarm.Spec.EncryptionConfig.AutoLockManagers;
            var spec = notify.Apply(call, backups.Apply(call, more.Apply(call, floating.Apply(call, oidc.Apply(call, swarm.Spec)))));
            if (call.Has(locked))
                spec = spec with { EncryptionConfig = new() { AutoLockManagers = call.Get(locked) ?? true } };
            if (FlagValues.Parse(call, expiry, Compose.Values.GoDurations.Parse) is { } validity)
                spec = spec with { CaConfig = spec.CaConfig with { NodeCertExpiry = validity } };
            if (FlagValues.Parse(call, heartbeat, Compose.Values.GoDurations.Parse) is { } period)
                spec = spec with { Dispatcher = spec.Dispatcher with { HeartbeatPeriod = period } };
            if (call.Get(lost) == "default")
                spec = spec with { Dispatcher = spec.Dispatcher with { NodeLostAfter = null } };
            else if (FlagValues.Parse(call, lost, Compose.Values.GoDurations.Parse) is { } lostAfter)
                spec = spec with { Dispatcher = spec.Dispatcher with { NodeLostAfter = lostAfter } };
            if (FlagValues.Count(call, history) is { } limit)
                spec = spec with { Orchestration = spec.Orchestration with { TaskHistoryRetentionLimit = (long)limit } };
            var path = EngineClient.Query(
                "/swarm/update", ("version", $"{swarm.Version.Index}"), ("setNodeLostAfter", call.Has(lost) ? "1" : null));
            var warnings = await call.Client.SendRawAsync(
                HttpMethod.Post, path, ModelJson.Write(spec),
                static body => body.Length == 0 ? [] : ModelJson.Read<ServiceUpdateReply>(body).Warnings, stop);
            await call.Shell.Out.WriteLineAsync("Swarm updated.");
            await call.WarnAsync(warnings);
            if (!before && spec.EncryptionConfig.AutoLockManagers)
                await UnlockCommands.ExplainAsync(call, stop);
            await floating.WaitAsync(call, stop);
            await more.ReportAsync(call, stop);
            await oidc.ReportAsync(call, swarm.Spec, stop);
            await notify.TestAsync(call, stop);
            return 0;
        }).With(more.All).With([more.Encrypt.Rotate, floating.Option]).With(backups.All).With(notify.All).With(oidc.All);
    }
}
