using System.Buffers.Binary;
using Orchestrator.Worker.Volumes.SharedFolders;
using Orchestrator.Worker.Volumes.SharedFolders.Relay;

namespace Orchestrator.Tests.Unit.Worker.Volumes.SharedFolders;

public sealed class CallCounterTests
{
    private const uint Call = 0, Reply = 1, Last = 0x8000_0000, Files = 1298437;

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(1000)]
    public void Calls_are_complete_when_the_last_byte_of_the_last_reply_has_passed_however_the_stream_is_cut(int chunk)
    {
        var counter = new CallCounter();
        byte[] inTwoFragments = [.. Words(8, 2, Call), .. Words(Last | 12, 2, Files, 99)];
        foreach (var bytes in Record(Call, Files).Concat(inTwoFragments).Chunk(chunk))
            counter.AddFromClient(bytes);
        byte[] replies = [.. Record(Reply, 0), .. Record(Reply, 0)];

        foreach (var bytes in replies[..^1].Chunk(chunk))
            counter.AddFromServer(bytes);
        Assert.Null(counter.Completed);
        counter.AddFromServer(replies.AsSpan(^1));
        Assert.Equal(2, counter.Completed);
    }

    [Fact]
    public void An_invalidation_from_the_server_is_no_reply()
    {
        var counter = new CallCounter();
        counter.AddFromClient(Record(Call, Files));

        counter.AddFromServer(Record(Call, 52743234));

        Assert.Null(counter.Completed);
    }

    [Fact]
    public void The_handshake_is_complete_with_its_own_reply_even_while_later_calls_are_open()
    {
        var counter = new CallCounter();
        counter.AddFromClient([.. Record(Call, 123451501), .. Record(Call, GlusterFs.HandshakeProgram), .. Record(Call, Files)]);

        counter.AddFromServer(Record(Reply, 0));
        Assert.False(counter.HasHandshake);
        counter.AddFromServer(Record(Reply, 0));
        Assert.True(counter.HasHandshake);
    }

    private static byte[] Record(uint type, uint program) => Words(Last | 20, 1, type, 2, program, 99);

    private static byte[] Words(params uint[] words) =>
        [.. words.SelectMany(word => BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(word)))];
}
