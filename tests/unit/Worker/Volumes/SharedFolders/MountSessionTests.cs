using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

namespace Orchestrator.Tests.Unit.Worker.Volumes.SharedFolders;

/// <summary>The calls of a client while its server changes.</summary>
public sealed class MountSessionTests : SessionScene
{
    [Fact]
    public void A_server_that_stops_replies_to_the_open_calls_and_the_next_one_gets_the_new_calls_with_its_own_descriptors()
    {
        var file = Open();
        var open = Call(FileOperation.Write, file);
        Session.AnnounceStop();
        var held = Call(FileOperation.Write, file);
        Assert.False(Session.IsDrained);
        Answer(Take());
        Assert.Equal((true, 0, null), (Session.IsDrained, ResultOf(open), ResultOf(held)));

        Session.Disconnect();
        Reconnect();

        Assert.Equal((FileOperation.Write, 80), (Sent[0].Operation, Assert.Single(Sent).Descriptors[0].Value));
    }

    [Fact]
    public void A_file_is_reopened_for_appending_but_neither_truncated_nor_created_and_by_a_new_client()
    {
        Open(flags: 0x6c1);
        Stop();
        Sent.Clear();
        Session.Connect(record => Sent.Add(new(record)));
        Assert.Equal(-1, Sent[0].Record.Bytes.Span.IndexOf("CTX_ID:00000000"u8));
        Answer(Take());

        Assert.Equal(0x401, Sent[0].Record.ReadInt(Sent[0].AfterId));
    }

    [Fact]
    public void After_a_lost_connection_calls_fail_and_none_is_repeated_but_files_can_be_closed()
    {
        var file = Open();
        var open = Call(FileOperation.Write, file);

        Session.Disconnect();

        Assert.Equal([Errno.ENOTCONN, Errno.ENOTCONN], [ResultOf(open), ResultOf(Call(FileOperation.Read, file))]);
        Assert.Equal(0, ResultOf(Call(FileOperation.Release, file)));
        Reconnect();
        Assert.Empty(Sent);
    }

    [Fact]
    public void A_held_call_ends_with_its_program_or_after_the_longest_pause_but_not_with_another_signal()
    {
        var file = Open();
        Stop();
        var (killed, signalled) = (Call(FileOperation.Read, file, thread: 1), Call(FileOperation.Read, file, thread: 2));
        (States[1], States[2]) = (CallerState.Killed, CallerState.Interrupted);

        Pass(119);
        Assert.Equal((Errno.EINTR, null), (ResultOf(killed), ResultOf(signalled)));
        Pass(2);
        Assert.Equal(Errno.ENOTCONN, ResultOf(signalled));
    }

    [Fact]
    public void A_file_that_the_next_server_lacks_fails_its_calls_and_ends_no_program()
    {
        var file = Open();
        Stop();
        Reconnect(Errno.ENOENT);
        Pass(10);

        Assert.Equal(Errno.EIO, ResultOf(Call(FileOperation.Read, file)));
        Assert.Empty(Ended);
    }

    [Fact]
    public void A_call_whose_reply_cannot_be_read_fails_with_the_connection()
    {
        var open = Call(FileOperation.Open, thread: 1, call => call.Ints(0));

        Assert.Throws<ArgumentOutOfRangeException>(() => Answer(Take()));
        Session.Disconnect();

        Assert.Equal(Errno.ENOTCONN, ResultOf(open));
    }

    [Fact]
    public void A_server_is_stalled_by_a_call_without_a_reply_but_not_by_a_wait_for_a_lock()
    {
        var file = Open();
        Lock(file);
        Pass(30);
        Assert.Equal((TimeSpan.Zero, false, false), (Session.Stalled, Session.OwesReply, Session.IsServerSilent));

        Call(FileOperation.Fstat, file);
        Pass(30);
        Assert.Equal((TimeSpan.FromSeconds(30), true, false), (Session.Stalled, Session.OwesReply, Session.IsServerSilent));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(100_000)]
    public void Records_are_whole_however_their_stream_is_cut(int chunk)
    {
        byte[][] sent = [GlusterRpc.Ping().Bytes.ToArray(), new XdrWriter().Raw(new byte[20_000]).Ints(5).ToRecord().Bytes.ToArray()];
        var read = new List<byte[]>();
        var reader = new RecordReader(record => read.Add(record.Bytes.ToArray()));

        foreach (var bytes in sent.SelectMany(record => record).Chunk(chunk))
            reader.Add(bytes);

        Assert.Equal(sent, read);
    }

    [Theory]
    [InlineData("0000000400000000")]
    [InlineData("FFFFFFFF")]
    [InlineData("8000000400000000")]
    public void A_record_in_fragments_or_of_a_wrong_length_ends_the_connection(string bytes) =>
        Assert.Throws<IOException>(() => new RecordReader(Session.FromServer).Add(Convert.FromHexString(bytes)));
}
