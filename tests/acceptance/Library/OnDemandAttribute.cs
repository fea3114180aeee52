using Xunit.v3;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>Marks the tests that <c>./test acceptance</c> runs and <c>.ci/run</c> leaves out.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class OnDemandAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Run", "OnDemand")];
}
