using System.CommandLine;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The flags for a service's readiness check and stable addresses.</summary>
internal sealed class MemberFlags
{
    private readonly Option<string?> command =
        Flags.Text("--readiness-cmd", "Command that must succeed for a task to get traffic; a failure kills nothing");
    private readonly Option<string?> interval = Flags.Text("--readiness-interval", "Time between checks of a ready task", "duration");
    private readonly Option<string?> timeout = Flags.Text("--readiness-timeout", "Maximum time to allow one check to run", "duration");
    private readonly Option<string?> retries = Flags.Text("--readiness-retries", "Consecutive failures that take traffic away", "int");
    private readonly Option<string?> startPeriod =
        Flags.Text("--readiness-start-period", "Further time that a deploy waits for a task to become ready", "duration");
    private readonly Option<string?> startInterval =
        Flags.Text("--readiness-start-interval", "Time between checks of a task that is not ready", "duration");
    private readonly Option<bool> none = Flags.Switch("--no-readiness", "Remove the readiness check");
    private readonly Option<string?> addresses = Flags.Text("--addresses", "Whether each slot keeps its addresses (stable, dynamic)");

    internal IEnumerable<Option> All => [.. Settings, none, addresses];

    private IEnumerable<Option> Settings => [command, interval, timeout, retries, startPeriod, startInterval];

    /// <summary>An extension without a setting removes the old one; none at all would keep it.</summary>
    internal ServiceSpec Apply(Invocation call, ServiceSpec spec)
    {
        if (FlagValues.OneOf(call, addresses, KeptAddresses.Stable, KeptAddresses.Dynamic) is { } choice)
        {
            if (spec.Labels.GetValueOrDefault(KeptAddresses.Label, choice) != choice)
                throw new CommandException($"{addresses.Name} differs from the service's label {KeptAddresses.Label}: remove the label");
            spec = spec with { Orch = (spec.Orch ?? new()) with { StableAddresses = choice == KeptAddresses.Stable } };
        }

        if (!call.Get(none) && !Settings.Any(call.Has))
            return spec;
        if (spec.Labels.ContainsKey(ReadinessLabels.Test))
            throw new CommandException($"the labels {ReadinessLabels.Prefix}.* set the service's readiness check: change or remove them");
        var container = spec.TaskTemplate.ContainerSpec ?? new();
        container = container with { Orch = (container.Orch ?? new()) with { Readiness = Check(call, container.Orch?.Readiness) } };
        return spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container } };
    }

    private HealthConfig? Check(Invocation call, HealthConfig? old)
    {
        if (call.Get(none))
            return Settings.Any(call.Has) ? throw new CommandException($"{none.Name} conflicts with --readiness-* options") : null;
        old ??= call.Has(command) ? new() : throw new CommandException($"a readiness check needs {command.Name}");
        return new()
        {
            Test = call.Get(command) is not { } test ? old.Test : ReadinessLabels.ParseTest(test) ?? throw new CommandException(
                $"invalid value '{test}' for {command.Name}: it must be a command for the shell, or a list such as [\"CMD\",\"true\"]"),
            Interval = Time(call, interval) ?? old.Interval,
            Timeout = Time(call, timeout) ?? old.Timeout,
            StartPeriod = Time(call, startPeriod) ?? old.StartPeriod,
            StartInterval = Time(call, startInterval) ?? old.StartInterval,
            Retries = FlagValues.Count(call, retries) is { } count ? int.CreateSaturating(count) : old.Retries,
        };
    }

    private static TimeSpan? Time(Invocation call, Option<string?> option) => FlagValues.Parse(call, option, GoDurations.Parse);
}
