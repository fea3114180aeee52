using System.Text;
using Orchestrator.Cli.Client;

namespace Orchestrator.Tests.Unit.Cli.Client;

public sealed class JsonStreamReaderTests
{
    [Theory]
    [InlineData("""{"a":1}""", """{"a":1}""")]
    [InlineData("{\"a\":{\"b\":[1,{}]}}\r\n[\"}\"]\n\"text\" {}  \r\n", """{"a":{"b":[1,{}]}}|["}"]|"text"|{}""")]
    [InlineData(" \r\n", "")]
    public async Task Values_are_read_wherever_the_network_cuts_them(string text, string values)
    {
        foreach (var chunkSize in (int[])[1, 3, 1000])
            Assert.Equal(values, string.Join('|', await ReadAsync(text, chunkSize)));
    }

    [Fact]
    public async Task A_stream_that_ends_within_a_value_is_broken() =>
        await Assert.ThrowsAsync<InvalidDataException>(() => ReadAsync("{} {\"a\":", 4));

    /// <summary>Parsing it again with every chunk would take minutes.</summary>
    [Fact]
    public async Task A_large_value_is_read_once_however_small_its_chunks_are()
    {
        var text = $"[{string.Join(',', Enumerable.Repeat("\"0123456789\"", 40_000))}]";
        Assert.Equal([text], await ReadAsync(text, 8));
    }

    private static async Task<List<string>> ReadAsync(string text, int chunkSize)
    {
        var values = new List<string>();
        await foreach (
            var value in JsonStreamReader.ReadAsync(new ChunkedStream(Encoding.UTF8.GetBytes(text), chunkSize), CancellationToken.None))
            values.Add(value.GetRawText());
        return values;
    }

    private sealed class ChunkedStream(byte[] bytes, int size) : MemoryStream(bytes)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..Math.Min(size, buffer.Length)], cancellationToken);
    }
}
