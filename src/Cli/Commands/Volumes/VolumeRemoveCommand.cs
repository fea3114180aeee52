using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary><c>orch volume rm</c></summary>
internal sealed class VolumeRemoveCommand(Invocation call, bool isForced)
{
    internal static Command Create(Shell shell)
    {
        var force = Flags.Switch("--force", "Force the removal of one or more volumes", "-f");
        var node = Flags.Text("--node", "Remove the volumes or copies of this node (on a manager)");
        var names = Flags.Several("VOLUME");
        return new Command("rm", "Remove one or more volumes").Also("remove").WithAction(shell, [force, node, names], (call, stop) =>
        {
            var removal = new VolumeRemoveCommand(call, call.Get(force));
            return call.Get(node) switch
            {
                null => call.EachAsync(call.Get(names), name => removal.RemoveOrAskAsync(name, stop)),
                "" => throw new CommandException("--node needs the id or the hostname of a node"),
                var reference => call.EachAsync(call.Get(names), name => removal.RemoveAsync(PathOf(reference), name, stop)),
            };
        });
    }

    private static string PathOf(string node) => $"/orch/nodes/{EngineClient.Name(node)}";

    /// <summary>The names may be the output of <c>volume ls</c>, so only a person can say that a stopped service's data is meant.</summary>
    private async Task RemoveOrAskAsync(string name, CancellationToken stop)
    {
        var asks = new QuestionPrompt(call, isForced).Asks;
        try
        {
            await RemoveAsync("", name, stop);
        }
        catch (EngineException refused) when (asks && refused.Problems is [{ Member: ChangePlan.LossMember, Item: { } node } loss])
        {
            if (!await Confirmation.ConfirmAsync(call, $"WARNING: {ControlCharacters.Escape(loss.Message)}", stop))
                throw new CommandException($"volume {name} was not removed");
            await RemoveAsync(PathOf(node), name, stop);
        }
    }

    private async Task RemoveAsync(string host, string name, CancellationToken stop)
    {
        var path = EngineClient.Query($"{host}/volumes/{EngineClient.Name(name)}", ("force", isForced ? "1" : null));
        await call.Client.SendAsync(HttpMethod.Delete, path, stop);
        await call.Shell.Out.WriteLineAsync(name);
    }
}
