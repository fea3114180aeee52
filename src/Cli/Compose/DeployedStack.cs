using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose;

/// <summary>The stack that a deploy changes, as the cluster has it.</summary>
/// <param name="Services">Empty for a new stack.</param>
internal sealed record DeployedStack(string Name, IReadOnlyList<ServiceSpec> Services)
{
    private readonly ILookup<string, ServiceSpec> byName = Services.ToLookup(service => service.Name, StringComparer.Ordinal);

    /// <summary>Whether a deploy without <c>-c</c> reads the override file. A deploy beside such a file sets it for the next.</summary>
    internal bool ReadsOverride { get; init; } =
        Services.Count == 0 || Services.Any(service => ComposeRules.Has(service.Labels, ComposeRules.Override));

    /// <inheritdoc cref="Shared.Model.Changes.StackInputs.Dialect"/>
    internal Dialect? RecordedDialect { get; init; }

    /// <summary>The service with this key in the file; null if it is new.</summary>
    internal ServiceSpec? Find(string key) => byName[$"{Name}_{key}"].FirstOrDefault();
}
