using System.CommandLine;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The flags for the canary of a service's updates.</summary>
internal sealed class CanaryFlags
{
    private readonly Option<string?> replicas =
        Flags.Text("--canary-replicas", "Number of tasks that get a new version before the others (0 = no canary)", "uint");

    private readonly Option<string?> time =
        Flags.Text("--canary-for", "Time after which the other tasks follow the canary (0 = wait for \"service promote\")", "duration");

    internal IEnumerable<Option> All => [replicas, time];

    /// <summary>An extension without a canary removes the old one; none at all would keep it.</summary>
    internal ServiceExtension? Apply(Invocation call, ServiceExtension? old)
    {
        if (!All.Any(call.Has))
            return old;
        var count = FlagValues.Count(call, replicas) ?? old?.Canary?.Replicas ?? 1;
        if (count == 0 && call.Has(time))
            throw new CommandException($"{time.Name} cannot be combined with {replicas.Name} 0, which removes the canary");
        var length = FlagValues.Parse(call, time, GoDurations.Parse) ?? old?.Canary?.For ?? TimeSpan.Zero;
        return (old ?? new()) with { Canary = count == 0 ? null : new() { Replicas = count, For = length } };
    }
}
