using System.CommandLine;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The flags for the canary of a service's updates.</summary>
internal sealed class CanaryFlags
{
    private const string Off = "none";

    private readonly Option<string?> replicas =
        Flags.Text("--canary-replicas", "Number of tasks that get a new version before the others (0 = no canary)", "uint");

    private readonly Option<string?> time =
        Flags.Text("--canary-for", "Time after which the other tasks follow the canary (0 = wait for \"service promote\")", "duration");

    private readonly Option<string?> weight =
        Flags.Text("--canary-weight", $"Share of the routes' requests that the canary gets ({Off} = as any other task)", "percent");

    private readonly Option<string?> maxErrors =
        Flags.Text("--canary-max-errors", $"Share of failed requests above which the canary fails ({Off} = no limit)", "percent");

    internal IEnumerable<Option> All => [replicas, time, weight, maxErrors];

    /// <summary>An extension without a canary removes the old one; none at all would keep it.</summary>
    internal ServiceExtension? Apply(Invocation call, ServiceExtension? old)
    {
        if (!All.Any(call.Has))
            return old;
        var count = FlagValues.Count(call, replicas) ?? old?.Canary?.Replicas ?? 1;
        if (count == 0 && All.FirstOrDefault(option => option != replicas && call.Has(option)) is { } other)
            throw new CommandException($"{other.Name} cannot be combined with {replicas.Name} 0, which removes the canary");
        var canary = new CanaryConfig
        {
            Replicas = count,
            For = FlagValues.Parse(call, time, GoDurations.Parse) ?? old?.Canary?.For ?? TimeSpan.Zero,
            Weight = call.Get(weight) == Off ? null : FlagValues.Parse(call, weight, Percentages.ParseInteger) ?? old?.Canary?.Weight,
            MaxErrorShare = call.Get(maxErrors) == Off
                ? null
                : FlagValues.Parse(call, maxErrors, Percentages.ParseShare) ?? old?.Canary?.MaxErrorShare,
        };
        return (old ?? new()) with { Canary = count == 0 ? null : canary };
    }
}
