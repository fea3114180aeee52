using System.Security.Cryptography;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Tests.Unit.Shared.Streams;

public sealed class BatchedReadStreamTests
{
    private const int Batch = BatchedReadStream.BatchBytes;

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    [InlineData(Batch, 1)]
    [InlineData((3 * Batch) + 1, 4)]
    public void A_body_in_small_pieces_arrives_whole_with_one_wait_for_each_batch(int length, int batches)
    {
        var body = RandomNumberGenerator.GetBytes(length);
        using var stream = new BatchedReadStream(new Pieces(body));
        var (read, reads) = (new byte[length + 1], 0);
        var end = 0;
        for (int count; (count = stream.Read(read.AsSpan(end))) > 0; end += count)
            reads++;

        Assert.Equal(body, read[..end]);
        Assert.Equal(batches, reads);
    }

    [Fact]
    public void A_body_that_breaks_off_is_an_error_and_not_an_end()
    {
        using var stream = new BatchedReadStream(new Pieces(new byte[5000]) { BreaksOff = true });
        Assert.Throws<IOException>(() => stream.CopyTo(Stream.Null));
    }

    private sealed class Pieces(ReadOnlyMemory<byte> body) : AsyncForwardStream
    {
        private ReadOnlyMemory<byte> rest = body;

        public override bool CanRead => true;

        internal bool BreaksOff { get; init; }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (rest.IsEmpty && BreaksOff)
                throw new IOException("the client has disconnected");
            var count = Math.Min(1000, Math.Min(buffer.Length, rest.Length));
            rest[..count].CopyTo(buffer);
            rest = rest[count..];
            return new(count);
        }
    }
}
