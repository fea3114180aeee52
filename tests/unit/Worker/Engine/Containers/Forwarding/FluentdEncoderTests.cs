using System.Text;
using Orchestrator.Runtime.Logs;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Forwarding;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Forwarding;

/// <summary>The bytes are compared with the tables of MessagePack's specification.</summary>
public sealed class FluentdEncoderTests
{
    private static readonly DateTimeOffset Time = DateTimeOffset.UnixEpoch.AddSeconds(0x01020304).AddTicks(1);

    [Fact]
    public void An_event_is_an_array_of_tag_time_and_fields()
    {
        var expected = "\x93\xa3web\xd3\x00\x00\x00\x00\x01\x02\x03\x04\x83\xa1" + "a\xa1" + "b\xa6source\xa6stdout\xa3log\xa2hi";
        Assert.Equal(expected, Bytes(new() { Tag = "web", Fields = One("a", "b"), NewId = Never }, "hi\n"));
    }

    [Fact]
    public void Nanoseconds_come_as_extension_type_0()
    {
        var messages = new FluentdEncoder { Tag = "", Fields = One("a", "b"), HasNanoseconds = true, NewId = Never };
        Assert.StartsWith("\x93\xa0\xd7\x00\x01\x02\x03\x04\x00\x00\x00\x64\x83", Bytes(messages, "hi\n"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_message_to_confirm_has_an_id_that_the_response_repeats()
    {
        var ids = new Queue<string>(["one", "two"]);
        var messages = new FluentdEncoder { Tag = "t", Fields = One("a", "b"), RequestsAck = true, NewId = ids.Dequeue };
        foreach (var id in (string[])["one", "two"])
        {
            var bytes = Bytes(messages, "hi\n");
            Assert.StartsWith("\x94", bytes, StringComparison.Ordinal);
            Assert.EndsWith("\x81\xa5" + $"chunk\xa3{id}", bytes, StringComparison.Ordinal);
            Assert.Equal("\x81\xa3" + $"ack\xa3{id}", Encoding.Latin1.GetString(messages.ExpectedAck.Span));
        }
    }

    [Fact]
    public void Fragments_of_a_long_line_are_numbered_under_one_id()
    {
        var ids = new Queue<string>(["one", "two"]);
        var messages = new FluentdEncoder { Tag = "t", Fields = One("a", "b"), NewId = ids.Dequeue };
        var full = new string('x', LogRecordLimits.MaxChunkSize);
        Assert.Contains(Partial("one", "\xa1" + "1", "\xa5" + "false"), Bytes(messages, full), StringComparison.Ordinal);
        Assert.Contains(Partial("one", "\xa1" + "2", "\xa5" + "false"), Bytes(messages, full), StringComparison.Ordinal);
        Assert.Contains(Partial("one", "\xa1" + "3", "\xa4" + "true"), Bytes(messages, "end\n"), StringComparison.Ordinal);
        Assert.DoesNotContain("partial", Bytes(messages, "short\n"), StringComparison.Ordinal);
        Assert.DoesNotContain("partial", Bytes(messages, "the last line of a log"), StringComparison.Ordinal);
    }

    /// <summary>Lengths of 31, 255 and 65535 are the last ones of their forms; 15 is the last of a small map.</summary>
    [Fact]
    public void Long_texts_and_maps_have_longer_heads()
    {
        var messages = new FluentdEncoder
        {
            Tag = new string('t', 32),
            Fields = Enumerable.Range(0, 14).ToDictionary(i => $"f{i}", i => i == 0 ? new string('v', 256) : "", StringComparer.Ordinal),
            NewId = Never,
        };
        var bytes = Bytes(messages, "hi\n");
        Assert.StartsWith("\x93\xd9\x20tt", bytes, StringComparison.Ordinal);
        Assert.Contains("\xde\x00\x10\xa2" + "f0\xda\x01\x00vv", bytes, StringComparison.Ordinal);
    }

    [Fact]
    public void The_line_wins_over_a_label_of_the_same_name()
    {
        var bytes = Bytes(new() { Tag = "t", Fields = One("log", "label"), NewId = Never }, "line\n");
        Assert.DoesNotContain("label", bytes, StringComparison.Ordinal);
        Assert.EndsWith("\xa3log\xa4line", bytes, StringComparison.Ordinal);
    }

    private static string Partial(string id, string ordinal, string last) =>
        $"\xafpartial_message\xa4true\xaapartial_id\xa3{id}\xafpartial_ordinal{ordinal}\xacpartial_last{last}";

    private static string Never() => throw new InvalidOperationException("no id is needed");

    private static Dictionary<string, string> One(string name, string value) => new() { [name] = value };

    private static string Bytes(FluentdEncoder messages, string line) => Encoding.Latin1.GetString(
        Assert.Single(messages.Encode(new LogRecord { Time = Time, Stream = "stdout", Line = Encoding.UTF8.GetBytes(line) })).Span);
}
