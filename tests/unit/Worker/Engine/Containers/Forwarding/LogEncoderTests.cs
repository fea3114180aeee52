using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Orchestrator.Runtime.Logs;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Forwarding;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Forwarding;

public sealed class LogEncoderTests
{
    private static readonly DateTimeOffset Time = new(2003, 8, 4, 5, 14, 15, 0, 3, TimeSpan.FromHours(-7)); // RFC 5424, 6.2.3.1, example 4

    /// <summary>Priorities as in the RFCs' examples: facility × 8 + severity.</summary>
    [Theory]
    [InlineData("", 3, "stdout", "<30>Aug  4 05:14:15 web/1[7]: it's time\n")]
    [InlineData("", 3, "stderr", "<27>Aug  4 05:14:15 web/1[7]: it's time\n")]
    [InlineData("rfc3164", 4, "stdout", "<38>Aug  4 05:14:15 mymachine web/1[7]: it's time\n")]
    [InlineData("rfc5424", 20, "stdout", "<166>1 2003-08-04T05:14:15-07:00 mymachine web/1 7 web/1 - it's time\n")]
    [InlineData("rfc5424micro", 20, "stdout", "<166>1 2003-08-04T05:14:15.000003-07:00 mymachine web/1 7 web/1 - it's time\n")]
    public void Syslog_messages_have_the_forms_of_their_RFCs(string format, int facility, string stream, string message)
    {
        var syslog = Syslog(format, "web/1") with { Facility = facility };
        Assert.Equal(message, Encoding.UTF8.GetString(Assert.Single(syslog.Messages.Encode(Record("it's time\n", stream))).Span));
    }

    [Theory]
    [InlineData("my web", "<30>1 2003-08-04T12:14:15Z mymachine my_web 7 my_web - x\n")]
    [InlineData("", "<30>1 2003-08-04T12:14:15Z mymachine - 7 - - x\n")]
    public void A_tag_does_not_break_the_header_of_RFC_5424(string tag, string message)
    {
        var syslog = Syslog("rfc5424", tag) with { Zone = TimeZoneInfo.Utc };
        Assert.Equal(message, Encoding.UTF8.GetString(Assert.Single(syslog.Messages.Encode(Record("x\n"))).Span));
    }

    [Fact]
    public void Gelf_messages_are_JSON_in_a_datagram_or_before_a_zero_byte()
    {
        var plain = Assert.Single(Gelf("none").Encode(Record("a \"b\" ü\n", "stderr")));
        using var json = JsonDocument.Parse(plain);
        Assert.Equal(
            """{"version":"1.1","host":"mymachine","short_message":"a \"b\" ü","timestamp":1059999255,"level":3,"_container_name":"web"}""",
            Encoding.UTF8.GetString(plain.Span));
        Assert.Equal([.. plain.Span, 0], Assert.Single(Gelf(null).Encode(Record("a \"b\" ü\n", "stderr"))).ToArray());
        using var gzip = new GZipStream(
            new MemoryStream(Assert.Single(Gelf("gzip").Encode(Record("a \"b\" ü\n", "stderr"))).ToArray()), CompressionMode.Decompress);
        Assert.Equal(plain.ToArray(), ReadAll(gzip));
        using var zlib = new ZLibStream(
            new MemoryStream(Assert.Single(Gelf("zlib").Encode(Record("a \"b\" ü\n", "stderr"))).ToArray()), CompressionMode.Decompress);
        Assert.Equal(plain.ToArray(), ReadAll(zlib));
        Assert.Empty(Gelf("none").Encode(Record("\n")));
    }

    /// <summary>1e 0f, the message's id, the chunk's number, their count (GELF, "Chunking").</summary>
    [Fact]
    public void A_long_gelf_message_goes_in_chunks_that_make_it_whole_again()
    {
        var text = new string('x', 5000);
        var chunks = Gelf("none").Encode(Record(text + "\n"));
        Assert.Equal(4, chunks.Count);
        Assert.All(chunks, c => Assert.True(c.Length <= 1420));
        Assert.Equal(
            Enumerable.Range(0, 4).Select(i => $"1E0F0102030405060708{i:X2}04"), chunks.Select(c => Convert.ToHexString(c.Span[..12])));
        using var reassembled = JsonDocument.Parse(chunks.SelectMany(c => c.ToArray()[12..]).ToArray());
        Assert.Equal(text, reassembled.RootElement.GetProperty("short_message").GetString());
        Assert.Contains("128 are allowed",
            Assert.Throws<InvalidDataException>(() => Gelf("none").Encode(Record(new string('x', 200_000) + "\n"))).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Entries_of_the_journal_have_a_length_where_a_value_has_lines_and_long_lines_are_numbered()
    {
        var journal = new JournaldEncoder
        {
            Epoch = "e", Fields = new Dictionary<string, string> { ["CONTAINER_NAME"] = "web", ["TEXT"] = "a\nb" },
        };
        var length = new byte[8];
        BinaryPrimitives.WriteUInt64LittleEndian(length, 3);
        Assert.Equal(
            $"MESSAGE=hello\nPRIORITY=6\nSYSLOG_TIMESTAMP=2003-08-04T12:14:15.000003Z\nCONTAINER_LOG_EPOCH=e\nCONTAINER_LOG_ORDINAL=1\nCONTAINER_NAME=web\nTEXT\n{Encoding.Latin1.GetString(length)}a\nb\n",
            Encoding.Latin1.GetString(Assert.Single(journal.Encode(Record("hello\n"))).Span));

        string Entry(string line) => Encoding.UTF8.GetString(Assert.Single(journal.Encode(Record(line))).Span);
        Assert.Contains(
            "CONTAINER_PARTIAL_ID=e-2\nCONTAINER_PARTIAL_ORDINAL=1\nCONTAINER_PARTIAL_LAST=false\nCONTAINER_PARTIAL_MESSAGE=true\n",
            Entry(new string('l', LogRecordLimits.MaxChunkSize)), StringComparison.Ordinal);
        Assert.Contains("CONTAINER_PARTIAL_ID=e-2\nCONTAINER_PARTIAL_ORDINAL=2\nCONTAINER_PARTIAL_LAST=true\nCONTAINER_NAME", Entry("ng\n"),
            StringComparison.Ordinal);
        Assert.DoesNotContain("PARTIAL", Entry("short\n"), StringComparison.Ordinal);
        Assert.DoesNotContain("PARTIAL", Entry("the last line of a log"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("com.example.tier", "COM_EXAMPLE_TIER")]
    [InlineData("__x-1", "X_1")]
    [InlineData("-", "")]
    public void Names_become_names_that_the_journal_takes(string name, string field) =>
        Assert.Equal(field, JournaldEncoder.FieldName(name));

    private sealed record SyslogCase(int Facility, string Format, string Tag, TimeZoneInfo Zone)
    {
        internal SyslogEncoder Messages =>
            new() { Facility = Facility, Format = Format, Hostname = "mymachine", Tag = Tag, ProcessId = 7, Zone = Zone };
    }

    private static SyslogCase Syslog(string format, string tag) =>
        new(3, format, tag, TimeZoneInfo.CreateCustomTimeZone("x", TimeSpan.FromHours(-7), "x", "x"));

    private static GelfEncoder Gelf(string? compression) =>
        new()
        {
            Hostname = "mymachine", Compression = compression, Fields = new Dictionary<string, string> { ["_container_name"] = "web" },
            NewId = () => [1, 2, 3, 4, 5, 6, 7, 8],
        };

    private static byte[] ReadAll(Stream stream)
    {
        using var all = new MemoryStream();
        stream.CopyTo(all);
        return all.ToArray();
    }

    private static LogRecord Record(string line, string stream = "stdout") =>
        new() { Time = Time, Stream = stream, Line = Encoding.UTF8.GetBytes(line) };
}
