using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>The flag <c>--data-from</c> of <c>orch stack deploy</c>.</summary>
internal sealed class DataFromFlag
{
    internal Option<string?> Option { get; } =
        Flags.Text("--data-from", "Restore the latest backups of this other stack into the stack's new volumes", "stack");

    /// <summary>Null if the flag is not given. An older manager refuses the request too, but only after the builds.</summary>
    /// <exception cref="CommandException">The name is invalid, or the manager is too old.</exception>
    internal async Task<string?> ReadAsync(Invocation call, CancellationToken stop)
    {
        if (call.Get(Option) is not { } stack)
            return null;
        if (stack.Length == 0)
            throw new CommandException("--data-from needs the name of a stack");
        var (release, needed) = (await call.Client.ReadReleaseAsync(stop), ClusterCapabilities.FilledVolumes.Release);
        return release >= needed
            ? StackDeploy.Name(stack)
            : throw new CommandException($"--data-from needs orch {needed} on every manager: upgrade them first");
    }
}
