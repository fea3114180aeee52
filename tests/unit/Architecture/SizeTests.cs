namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>Rules that keep the release binary small, beside the calls in <c>BannedSymbols.txt</c>.</summary>
public sealed class SizeTests
{
    /// <summary>It costs about 10 kB for each type. <c>JsonTypes</c> is the way.</summary>
    [Fact]
    public void The_product_does_not_use_the_serialiser_of_the_framework() => Assert.Empty(
        from assembly in OwnTypes.All.Select(type => type.Assembly.GetName().Name!).Distinct()
        from mention in CompiledReferences.Load(assembly)
        where mention.To.Split("::")[0] is "System.Text.Json.JsonSerializer" or "System.Text.Json.Serialization.JsonSerializerContext"
        select mention.From);
}
