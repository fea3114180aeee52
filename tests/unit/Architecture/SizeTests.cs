using System.Reflection;
using System.Text.Json.Serialization;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>Rules that keep the release binary small, beside the calls in <c>BannedSymbols.txt</c>.</summary>
public sealed class SizeTests
{
    [Fact]
    public void No_json_context_has_code_for_writing_without_its_metadata()
    {
        var contexts = OwnTypes.All.Where(type => type.IsSubclassOf(typeof(JsonSerializerContext))).ToList();
        Assert.NotEmpty(contexts);
        Assert.Empty(
            contexts.Where(
                type =>
                    type.GetCustomAttribute<JsonSourceGenerationOptionsAttribute>()?.GenerationMode != JsonSourceGenerationMode.Metadata)
                .Select(t => t.FullName));
    }
}
