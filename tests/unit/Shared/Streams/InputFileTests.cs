using System.Text;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Tests.Unit.Shared.Streams;

public sealed class InputFileTests
{
    private const string Text = "Größe 😀 \uFFFD\r\n";

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void A_byte_order_mark_names_the_encoding_and_is_no_part_of_the_text(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        Assert.Equal(Text, InputFile.Text([.. encoding.Preamble, .. encoding.GetBytes(Text)], "file"));
        Assert.Equal("", InputFile.Text(encoding.Preamble, "file"));
    }

    [Fact]
    public void A_file_without_a_mark_is_UTF8() => Assert.Equal(Text, InputFile.Text(Encoding.UTF8.GetBytes(Text), "file"));

    [Theory]
    [InlineData("636166E90A")] // Windows-1252
    [InlineData("EFBBBF636166E90A")] // the same after a mark
    [InlineData("6361C3")] // cut off in a letter
    [InlineData("FFFE610062")]
    [InlineData("FFFE62")]
    [InlineData("FFFE00D86100")] // half of a surrogate pair
    [InlineData("FFFE610000D8")]
    [InlineData("FFFE610062630A")] // UTF-8 appended to UTF-16
    [InlineData("61006200")] // UTF-16 without a mark
    [InlineData("610A62000A00")] // UTF-16 appended to UTF-8
    public void Invalid_bytes_are_refused_with_the_name_of_the_file(string hex) => Assert.StartsWith(
        "my.env ", Assert.Throws<IOException>(() => InputFile.Text(Convert.FromHexString(hex), "my.env")).Message, StringComparison.Ordinal);

    [Fact]
    public async Task A_signal_ends_a_prompt_whose_read_ignores_it()
    {
        using var signal = new CancellationTokenSource();
        await using var terminal = new SilentTerminal();
        var answer = InputFile.ReadLineAsync(terminal, "the answer", signal.Token);
        await signal.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => answer);
    }

    private sealed class SilentTerminal : MemoryStream
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            new(new TaskCompletionSource<int>().Task);
    }
}
