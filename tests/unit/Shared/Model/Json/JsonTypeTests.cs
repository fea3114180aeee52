using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Unit.Records;

namespace Orchestrator.Tests.Unit.Shared.Model.Json;

/// <summary>The framework's serialiser is the reference, because released versions wrote their JSON with it.</summary>
public sealed class JsonTypeTests
{
    public static TheoryData<JsonOptions> Formats =>
        [JsonOptions.None, JsonOptions.CamelCase | JsonOptions.OmitNull, JsonOptions.Indent | JsonOptions.EnumNames];

    [Theory]
    [MemberData(nameof(Formats))]
    public void The_text_is_the_one_that_the_framework_writes_and_reads(JsonOptions options)
    {
        var reference = new JsonSerializerOptions
        {
            PropertyNamingPolicy = options.HasFlag(JsonOptions.CamelCase) ? JsonNamingPolicy.CamelCase : null,
            DefaultIgnoreCondition = options.HasFlag(JsonOptions.OmitNull) ? JsonIgnoreCondition.WhenWritingNull : default,
            WriteIndented = options.HasFlag(JsonOptions.Indent),
        };
        if (options.HasFlag(JsonOptions.EnumNames))
            reference.Converters.Add(new JsonStringEnumConverter());
        var type = SampleJson.DrawingWith(options);
        for (var seed = 0; seed < 200; seed++)
        {
            var drawing = (Drawing)new RecordGenerator(new SeededRandom((ulong)seed), (Fill)(seed % 3)).Make(typeof(Drawing));
            var text = JsonSerializer.Serialize(drawing, reference);
            Assert.Equal(text, type.WriteText(drawing));
            Assert.Null(RecordEquality.Difference(JsonSerializer.Deserialize<Drawing>(text, reference), type.Read(text)));
        }
    }

    [Theory]
    [InlineData("""{"Title":1}""", "$.Title (line 1, column 10): the value has the wrong type")]
    [InlineData("""{"Title":"a","Width":1.5}""", "$.Width (line 1, column 22): the value has the wrong type")]
    [InlineData("""{"Title":"a","Width":null}""", "$.Width (line 1, column 22): the value has the wrong type")]
    [InlineData("""{"Title":"a","Width":2147483648}""", "$.Width (line 1, column 22): the value has the wrong type")]
    [InlineData("{\"Title\":\"a\",\n \"Tags\":[\"x\",[]]}", "$.Tags[1] (line 2, column 14): the value has the wrong type")]
    [InlineData("""{"Title":"a","Sizes":{"a.b":"x"}}""", "$.Sizes['a.b'] (line 1, column 29): the value has the wrong type")]
    [InlineData("""{"Title":"\ud800"}""", "$.Title (line 1, column 10): the text is not valid Unicode")]
    [InlineData("""{"Width":1}""", "$ (line 1, column 11): the required property 'Title' is missing")]
    [InlineData("""{"Shapes":[{"kind":"star"}]}""", "$.Shapes[0].kind (line 1, column 20): the type discriminator 'star' is unknown")]
    [InlineData("""{"Shapes":[{}]}""", "$.Shapes[0] (line 1, column 13): the first property must be 'kind'")]
    [InlineData("[]", "$ (line 1, column 1): the value has the wrong type")]
    public void A_failure_names_its_path_and_position(string text, string message) =>
        Assert.Equal(message, Assert.Throws<JsonException>(() => SampleJson.Drawing.Read(text)).Message);

    [Fact]
    public void Every_cut_or_changed_text_is_read_or_refused_as_the_framework_does_it()
    {
        var drawing = (Drawing)new RecordGenerator(new SeededRandom(1), Fill.Everything).Make(typeof(Drawing));
        var valid = SampleJson.Drawing.Write(drawing);
        for (var at = 0; at < valid.Length; at++)
        {
            Assert.Throws<JsonException>(() => SampleJson.Drawing.Read(valid.AsSpan(0, at)));
            foreach (var other in "0\"x\\ "u8.ToArray())
            {
                byte[] changed = [.. valid[..at], other, .. valid[(at + 1)..]];
                var expected = Record.Exception(() => JsonSerializer.Deserialize<Drawing>(changed));
                var failure = Record.Exception(() => SampleJson.Drawing.Read(changed));
                Assert.True(expected is null ? failure is null : failure is JsonException, $"byte {at} is {(char)other}: {failure}");
            }
        }
    }

    [Fact]
    public void An_absent_parameter_has_its_default_and_unknown_or_computed_members_are_skipped()
    {
        var read = SampleJson.Drawing.Read("""{"x":{"Title":[1]},"Title":"a","Shapes":[{"kind":"line","Area":"?"},{"kind":"line","Color":null}]}""");
        Assert.Equal([new Line(Length: 7, Color: "red"), new Line(Length: 7, Color: null)], read!.Shapes);
    }

    [Fact]
    public void Options_change_what_is_read()
    {
        Assert.Equal(0, SampleJson.Drawing.Read("""{"Title":"a","width":1}""")!.Width);
        Assert.Equal(1, SampleJson.DrawingWith(JsonOptions.IgnoreCase).Read("""{"TITLE":"a","w\u0069dth":1}""")!.Width);
        Assert.Equal(0, SampleJson.DrawingWith(JsonOptions.NullAsZero).Read("""{"Title":"a","Width":null}""")!.Width);
        Assert.Equal(-12, SampleJson.DrawingWith(JsonOptions.QuotedNumbers).Read("""{"Title":"a","Width":"-12"}""")!.Width);
        Assert.Throws<JsonException>(() => SampleJson.DrawingWith(JsonOptions.RefuseNull).Read("""{"Title":null}"""));
    }

    [Fact]
    public void A_list_that_is_longer_than_the_buffers_is_kept()
    {
        var drawing = new Drawing { Title = "a", Tags = [.. Enumerable.Range(0, 50_000).Select(n => $"tag {n}")] };
        Assert.Equal(drawing.Tags.ToList(), SampleJson.Drawing.Read(SampleJson.Drawing.Write(drawing))!.Tags);
    }
}

[JsonTypes(typeof(Drawing))]
internal static partial class SampleJson;

internal enum Style
{
    Thin,
    [JsonStringEnumMemberName("very-bold")] Bold,
}

internal record Titled
{
    public required string Title { get; init; }
}

internal sealed record Drawing : Titled
{
    public int Width { get; init; }
    public ulong? Height { get; init; }
    public double Scale { get; init; }
    public Style Style { get; init; }
    public TimeSpan Duration { get; init; }
    public DateTimeOffset? Created { get; init; }
    public byte[]? Data { get; init; }
    [JsonPropertyName("ID")] public string? Id { get; init; }
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsHidden { get; init; }
    public ImmutableArray<string> Tags { get; init => field = value.IsDefault ? [] : value; } = [];
    public IReadOnlyDictionary<string, long>? Sizes { get; init; }
    public IReadOnlyList<Shape>? Shapes { get; init; }
}

[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(Line), "line")]
[JsonDerivedType(typeof(Dot), "dot")]
internal abstract record Shape;

internal sealed record Line(int Length = 7, string? Color = "red") : Shape
{
    public long Area => Length;

    [JsonIgnore] public bool IsLong => Length > 7;
}

internal sealed record Dot : Shape;
