using System.CommandLine;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The flags for a service's readiness check and stable addresses.</summary>
internal sealed class MemberFlags
{
    private readonly SettingFlags<HealthConfig> readiness =
        new(ReadinessLabels.Table, offSwitch: Flags.Switch("--no-readiness", "Remove the readiness check"));
    private readonly Option<string?> addresses = Flags.Text("--addresses", "Whether each replica keeps its IP addresses (stable, dynamic)");

    internal IEnumerable<Option> All => [.. readiness.All, addresses];

    /// <summary>An extension without a setting removes the old one; none at all would keep it.</summary>
    internal ServiceSpec Apply(Invocation call, ServiceSpec spec)
    {
        if (FlagValues.OneOf(call, addresses, KeptAddresses.Stable, KeptAddresses.Dynamic) is { } choice)
        {
            if (spec.Labels.GetValueOrDefault(KeptAddresses.Label, choice) != choice)
                throw new CommandException($"{addresses.Name} differs from the service's label {KeptAddresses.Label}: remove the label");
            spec = spec with { Orch = (spec.Orch ?? new()) with { StableAddresses = choice == KeptAddresses.Stable } };
        }

        return readiness.Apply(call, spec);
    }
}
