using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.History;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The options of a service's rollback.</summary>
/// <param name="Version">Null for the service's previous spec.</param>
internal sealed record RollbackOptions(string Name, ulong? Version = null)
{
    public bool Quiet { get; init; }
    public bool Detach { get; init; }
}

/// <summary><c>orch service rollback</c>, and <c>service update --rollback</c>.</summary>
internal static class ServiceRollbackCommand
{
    internal static Command Create(Shell shell)
    {
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the service to converge", "-d");
        var (consent, quiet) = (new ConsentFlags(), Flags.Quiet("Suppress progress output"));
        var to = HistoryCommand.ToFlag("service", "the previous version");
        var name = Flags.One("SERVICE");
        return new Command("rollback", "Revert changes to a service's configuration")
            .WithAction(shell, [to, consent.Accept, detach, consent.Force, quiet, name], (call, stop) => RunAsync(
                call, new(call.Get(name), FlagValues.Count(call, to)) { Quiet = call.Get(quiet), Detach = call.Get(detach) },
                consent.Read(call), stop));
    }

    internal static async Task<int> RunAsync(Invocation call, RollbackOptions options, QuestionPrompt prompt, CancellationToken stop)
    {
        var wait = new ServiceWaiter(call) { Quiet = options.Quiet, IsRollback = true };
        var service = await call.ServiceAsync(options.Name, stop);
        await wait.RecordBaselineAsync(Flags.Filters(null, ("service", service.Id.Value)), stop);
        var path = options.Version is null
            ? EngineClient.Query($"/services/{service.Id.Value}/update", ("version", $"{service.Version.Index}"), ("rollback", "previous"))
            : EngineClient.Query($"/orch/services/{service.Id.Value}/rollback", ("to", $"{options.Version}"));
        var body = options.Version is null ? ModelJson.Write(service.Spec) : null;
        var reply = await prompt.SendAsync(
            path,
            query => call.Client.SendRawAsync(HttpMethod.Post, query, body, json => ModelJson.Read<ServiceUpdateReply>(json), stop),
            stop);
        await PlanText.WarnAsync(call, reply.Warnings);
        await call.Shell.Out.WriteLineAsync(options.Name);
        return options.Detach ? 0 : await wait.WaitAsync([service.Id.Value], $"orch service ps {service.Spec.Name}", stop);
    }
}
