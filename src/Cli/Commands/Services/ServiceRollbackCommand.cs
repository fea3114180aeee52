using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.History;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Services;

/// <summary><c>orch service rollback</c>, and <c>service update --rollback</c>.</summary>
internal static class ServiceRollbackCommand
{
    internal static Command Create(Shell shell)
    {
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the service to converge", "-d");
        var quiet = Flags.Quiet("Suppress progress output");
        var to = HistoryCommand.ToFlag("service");
        var name = Flags.One("SERVICE");
        return new Command("rollback", "Revert changes to a service's configuration")
            .WithAction(shell, [to, detach, quiet, name], (call, stop) => RunAsync(
                call, (call.Get(name), FlagValues.Count(call, to)), new ServiceWaiter(call) { Quiet = call.Get(quiet), IsRollback = true },
                call.Get(detach), stop));
    }

    internal static Task<int> RunAsync(Invocation call, string name, ServiceWaiter wait, bool detach, CancellationToken stop) =>
        RunAsync(call, (name, null), wait, detach, stop);

    /// <param name="target">Without a version, the service goes back to its previous spec.</param>
    private static async Task<int> RunAsync(
        Invocation call, (string Name, ulong? Version) target, ServiceWaiter wait, bool detach, CancellationToken stop)
    {
        var (name, version) = target;
        var service = await call.ServiceAsync(name, stop);
        await wait.RecordBaselineAsync(Flags.Filters(null, ("service", service.Id.Value)), stop);
        var path = version is null
            ? EngineClient.Query($"/services/{service.Id.Value}/update", ("version", $"{service.Version.Index}"), ("rollback", "previous"))
            : EngineClient.Query($"/orch/services/{service.Id.Value}/rollback", ("to", $"{version}"));
        var reply = await call.Client.SendRawAsync(
            HttpMethod.Post, path, version is null ? ModelJson.Write(service.Spec) : null, body => ModelJson.Read<ServiceUpdateReply>(body),
            stop);
        foreach (var warning in reply.Warnings ?? [])
            await call.Shell.WriteErrorAsync(ControlCharacters.Escape(warning));
        await call.Shell.Out.WriteLineAsync(name);
        return detach ? 0 : await wait.WaitAsync([service.Id.Value], $"orch service ps {service.Spec.Name}", stop);
    }
}
