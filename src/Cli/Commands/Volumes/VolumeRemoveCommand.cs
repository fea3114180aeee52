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
    /// <summary>The volumes that have the data of a stopped service, with the daemon's refusals.</summary>
    private readonly Dictionary<string, EngineException> withheld = new(StringComparer.Ordinal);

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
                null => removal.RemoveByNamesAsync([.. call.Get(names)], stop),
                "" => throw new CommandException("--node needs the id or the hostname of a node"),
                var reference => call.EachAsync(call.Get(names), name => removal.RemoveAsync(PathOf(reference), name, stop)),
            };
        });
    }

    private static string PathOf(string node) => $"/orch/nodes/{EngineClient.Name(node)}";

    /// <summary>
    /// A command that names only the data of stopped services resets them. One that also names other volumes may be tidying up, as with
    /// the output of <c>volume ls</c>, so it leaves that data.
    /// </summary>
    private async Task<int> RemoveByNamesAsync(List<string> names, CancellationToken stop)
    {
        var code = await call.EachAsync(names, name => RemoveUnlessWithheldAsync(name, stop));
        var isReset = names.TrueForAll(withheld.ContainsKey);
        var rest = await call.EachAsync(withheld.Keys, name => isReset ? ResetAsync(name, stop) : throw withheld[name]);
        return Math.Max(code, rest);
    }

    private async Task RemoveUnlessWithheldAsync(string name, CancellationToken stop)
    {
        try
        {
            await RemoveAsync("", name, stop);
        }
        catch (EngineException refused) when (refused.Problems is [{ Member: ChangePlan.LossMember, Item: not null }])
        {
            withheld[name] = refused;
        }
    }

    /// <summary>As for other destructive changes, a person is asked and a script is warned.</summary>
    private async Task ResetAsync(string name, CancellationToken stop)
    {
        var loss = withheld[name].Problems[0];
        var (warning, asks) = ($"WARNING: {ControlCharacters.Escape(loss.Message)}", new LossPrompt(call, isForced).Asks);
        if (asks && !await Confirmation.ConfirmAsync(call, warning, stop))
            throw new CommandException($"volume {name} was not removed");
        await RemoveAsync(PathOf(loss.Item!), name, stop);
        await call.WarnAsync(asks ? [] : [warning]);
    }

    private async Task RemoveAsync(string host, string name, CancellationToken stop)
    {
        var path = EngineClient.Query($"{host}/volumes/{EngineClient.Name(name)}", ("force", isForced ? "1" : null));
        await call.Client.SendAsync(HttpMethod.Delete, path, stop);
        await call.Shell.Out.WriteLineAsync(name);
    }
}
