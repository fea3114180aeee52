using System.CommandLine;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The flags for a service's readiness check, stable addresses and priority, and the services that may connect to it.</summary>
internal sealed class MemberFlags
{
    private readonly SettingFlags<HealthConfig> readiness =
        new(ReadinessLabels.Table, offSwitch: Flags.Switch("--no-readiness", "Remove the readiness check"));
    private readonly Option<string?> addresses = Flags.Text("--addresses", "Whether each replica keeps its IP addresses (stable, dynamic)");
    private readonly Option<string[]> allow = Flags.List("--allow", "Admit only these services, in place of the present list", "service");
    private readonly Option<bool> noAllow = Flags.Switch("--no-allow", "Admit every task on the service's networks");
    private readonly Option<string?> priority = Flags.Text("--priority", "Which tasks give way when room is short (low, normal, high)");

    internal IEnumerable<Option> All => [.. readiness.All, addresses, allow, noAllow, priority];

    /// <summary>An extension without a setting removes the old one; none at all would keep it.</summary>
    internal ServiceSpec Apply(Invocation call, ServiceSpec spec)
    {
        if (FlagValues.OneOf(call, addresses, KeptAddresses.Stable, KeptAddresses.Dynamic) is { } choice)
        {
            if (spec.Labels.GetValueOrDefault(KeptAddresses.Label, choice) != choice)
                throw new CommandException($"{addresses.Name} differs from the service's label {KeptAddresses.Label}: remove the label");
            spec = spec with { Orch = (spec.Orch ?? new()) with { StableAddresses = choice == KeptAddresses.Stable } };
        }

        if (PriorityNames.Parse(FlagValues.OneOf(call, priority, PriorityNames.All)) is { } level)
            spec = spec with { Orch = (spec.Orch ?? new()) with { Priority = level } };
        var allowed = call.Get(allow) ?? [];
        if (allowed.Length > 0 && call.Get(noAllow))
            throw new CommandException($"{allow.Name} and {noAllow.Name} contradict each other: use one of them");
        if (allowed.Length > 0 || call.Get(noAllow))
            spec = spec with { Orch = (spec.Orch ?? new()) with { Allow = [.. allowed.Distinct().Order(StringComparer.Ordinal)] } };
        return readiness.Apply(call, spec);
    }
}
