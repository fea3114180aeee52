using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;

namespace Orchestrator.Tests.Unit.Worker.Volumes.SharedFolders;

/// <summary>Each name is one letter. A server lists two at a time, and its offsets count them in its own order.</summary>
public sealed class ListingTests : SessionScene
{
    [Theory]
    [InlineData(0, "fedcba")]
    [InlineData(1, "afedcb")]
    [InlineData(3, "abcfed")]
    [InlineData(6, "abcdef")]
    public void A_listing_gives_each_name_once_through_a_move(int before, string expected)
    {
        var directory = Open(FileOperation.OpenDirectory);
        var (names, offset) = Read(directory, "abcdef", 0, before);

        Move();

        Assert.Equal(expected, names + Read(directory, "fedcba", offset, 99).Names);
    }

    [Fact]
    public void A_listing_goes_on_through_two_moves_and_begins_again_after_a_rewind()
    {
        var directory = Open(FileOperation.OpenDirectory);
        var first = Read(directory, "abcdef", 0, 1);
        Move();
        var second = Read(directory, "fedcba", first.Offset, 3);
        Move();

        Assert.Equal("afedcb", first.Names + second.Names + Read(directory, "cdafeb", second.Offset, 99).Names);
        Assert.Equal("cdafeb", Read(directory, "cdafeb", 0, 99).Names);
    }

    [Fact]
    public void An_offset_from_another_descriptor_works_until_a_move_and_then_fails()
    {
        var directory = Open(FileOperation.OpenDirectory);
        var (names, offset) = Read(directory, "abcdef", 2, 1);
        Assert.Equal("c", names);

        Move();

        Assert.Equal(Errno.EIO, ResultOf(Call(FileOperation.ReadDirectoryPlus, 1, call => call.Hyper(directory).Hyper(offset))));
    }

    private void Move()
    {
        Stop();
        Reconnect();
    }

    /// <summary>Takes only the first entry of each reply, as the kernel may.</summary>
    private (string Names, long Offset) Read(long directory, string order, long offset, int count)
    {
        var names = "";
        while (names.Length < count)
        {
            var xid = Call(FileOperation.ReadDirectoryPlus, 1, call => call.Hyper(directory).Hyper(offset));
            while (ResultOf(xid) is null)
                List(Take(), order);
            var (record, at) = (ReplyTo(xid).Record, ReplyTo(xid).ContentAt);
            if (record.ReadInt(at) == 0)
                break;
            (names, offset) = (names + (char)record.ReadOpaque(at + 28)[0], record.ReadLong(at + 12));
        }

        return (names, offset);
    }

    private void List(ClientCall call, string order) => Answer(call, content: reply =>
    {
        foreach (var (index, name) in order.Index().Skip((int)call.Record.ReadLong(call.AfterId + sizeof(long))).Take(2))
        {
            reply.Ints(1).Hyper(0).Hyper(index + 1).Ints(1, 0).Opaque([(byte)name]);
            reply.Raw(new byte[GlusterRpc.AttributesBytes]).Ints(4, 1, 1, 0);
        }

        return reply.Ints(0);
    });
}
