using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Tests.Unit.Across;

public sealed class InitialiserTests
{
    [Fact]
    public void An_absent_member_keeps_the_value_of_its_initialiser()
    {
        var read = PenJson.Pen.Read("""{"Tip":{}}""")!;
        Assert.Equal((true, 2, "black", "steel", 5), (read.IsDown, read.Width, read.Ink, read.Material, read.Tip.Size));
        Assert.NotSame(read.Strokes, PenJson.Pen.Read("{}")!.Strokes);
    }

    [Fact]
    public void Zero_and_null_replace_the_value_of_an_initialiser()
    {
        var read = PenJson.Pen.Read("""{"IsDown":false,"Width":0,"Ink":null,"Material":"","Tip":{"Size":0}}""")!;
        Assert.Equal((false, 0, null, "", 0), (read.IsDown, read.Width, read.Ink, read.Material, read.Tip.Size));
        Assert.Equal(0, PenJson.PenWith(JsonOptions.NullAsZero).Read("""{"Width":null}""")!.Width);
    }

    [Fact]
    public void Null_keeps_the_value_of_the_initialiser_where_an_attribute_says_so() =>
        Assert.Equal("plain", PenJson.Pen.Read("""{"Cap":null}""")!.Cap);

    [Fact]
    public void A_record_of_another_assembly_keeps_its_initialisers()
    {
        Assert.True(PenJson.Pen.Read("""{"Support":{}}""")!.Support!.Memory);
        Assert.False(PenJson.Pen.Read("""{"Support":{"Memory":false}}""")!.Support!.Memory);
    }

    [Fact]
    public void A_struct_is_omitted_only_with_its_default_and_not_with_its_initialisers()
    {
        Assert.DoesNotContain("Tip", PenJson.Pen.WriteText(new()), StringComparison.Ordinal);
        Assert.Contains("Tip", PenJson.Pen.WriteText(new() { Tip = new() }), StringComparison.Ordinal);
    }
}

[JsonTypes(typeof(Pen))]
internal static partial class PenJson;

internal record Tool
{
    public string Material { get; init; } = "steel";
}

internal sealed record Pen : Tool
{
    public bool IsDown { get; init; } = true;
    public int Width { get; init; } = 2;
    public string? Ink { get; init; } = "black";
    public List<int> Strokes { get; init; } = [];
    [JsonNullAsAbsent] public string Cap { get; init; } = "plain";
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public PenTip Tip { get; init; }
    public CgroupSupport? Support { get; init; }
}

internal readonly record struct PenTip()
{
    public int Size { get; init; } = 5;
}
