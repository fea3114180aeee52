using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.History;

/// <summary><c>orch stack rollback</c></summary>
internal static class StackRollbackCommand
{
    internal static Command Create(Shell shell)
    {
        var to = HistoryCommand.ToFlag("stack", "the most recent earlier version that worked");
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the stack services to converge", "-d");
        var quiet = Flags.Quiet("Suppress progress output");
        var consent = new ConsentFlags();
        var name = Flags.One("STACK");
        return new Command("rollback", "Revert a stack's services, secrets and configs to an earlier version")
            .WithAction(shell, [to, consent.Accept, detach, consent.Force, quiet, name], async (call, stop) =>
        {
            var stack = call.Get(name);
            var path = EngineClient.Query(
                $"/orch/stacks/{EngineClient.Name(stack)}/rollback", ("to", FlagValues.Count(call, to) is { } number ? $"{number}" : null));
            var wait = new ServiceWaiter(call) { Quiet = call.Get(quiet), IsRollback = true, Stack = stack };
            if (!call.Get(detach))
                await wait.RecordBaselineAsync(Flags.Filters(null, ("label", $"{StackSpec.NamespaceLabel}={stack}")), stop);
            var reply = await consent.Read(call).SendAsync<StackReply>(HttpMethod.Post, path, stop);
            if (reply.RestoredVersion is { } version && !call.Get(quiet))
                await shell.Out.WriteLineAsync($"Rolling {stack} back to version {version}");
            await PlanText.WriteAsync(call, reply, call.Get(quiet) ? TerminalWriter.Discard : shell.Out, stop);
            return call.Get(detach) ? 0 : await wait.WaitAsync(reply, stop);
        });
    }
}
