using Xunit.v3;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>Marks the tests that <c>./test acceptance</c> runs and <c>.ci/run</c> leaves out.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class OnDemandAttribute : Attribute, ITraitAttribute
{
    IReadOnlyCollection<KeyValuePair<string, string>> ITraitAttribute.GetTraits() => [new("Run", "OnDemand")];
}
