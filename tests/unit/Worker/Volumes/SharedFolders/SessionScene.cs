using System.Text;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

namespace Orchestrator.Tests.Unit.Worker.Volumes.SharedFolders;

/// <summary>A session whose client has connected. The test plays the client and the server. Thread N is in the container "cN".</summary>
public abstract class SessionScene
{
    private protected static readonly Guid Photo = new("11111111-0000-0000-0000-000000000000");

    private readonly FakeTimeProvider time = new();
    private readonly Dictionary<int, ServerReply> replies = [];
    private int lastXid;

    protected SessionScene()
    {
        var callers = new Callers(States.GetValueOrDefault, thread => $"c{thread}", Ended.Add);
        Session = new(reply => replies.Add(reply.Xid, new(reply)), callers, time);
        Session.Connect(Send);
        Session.FromClient(Begin(GlusterRpc.HandshakeProgram, 1, 0).Opaque(Encoding.ASCII.GetBytes($"CTX_ID:{Guid.Empty}")).ToRecord());
        Answer(Take());
        Session.EndGrace();
    }

    private protected MountSession Session { get; }

    /// <summary>The calls that the server has got and not taken, without pings.</summary>
    private protected List<ClientCall> Sent { get; } = [];

    private protected Dictionary<int, CallerState> States { get; } = [];

    private protected List<string> Ended { get; } = [];

    private protected bool RepliesToPings { get; set; } = true;

    private List<ClientCall> Pings { get; } = [];

    private protected ClientCall Take()
    {
        var call = Sent[0];
        Sent.RemoveAt(0);
        return call;
    }

    /// <summary>The error number of the reply to a call; null: it waits.</summary>
    private protected int? ResultOf(int xid) =>
        replies.TryGetValue(xid, out var reply) ? reply.Record.ReadInt(reply.ResultAt + sizeof(int)) : null;

    private protected ServerReply ReplyTo(int xid) => replies[xid];

    private protected void Answer(ClientCall call, int errno = 0, Func<XdrWriter, XdrWriter>? content = null)
    {
        var reply = new XdrWriter().Ints(call.Xid, 1, 0, 0, 0, 0, errno == 0 ? 0 : -1, errno, 0, -1, 0);
        Session.FromServer((content?.Invoke(reply) ?? reply).ToRecord());
    }

    /// <summary>Returns the number of the call.</summary>
    private protected int Call(FileOperation operation, int thread, Func<XdrWriter, XdrWriter> afterId)
    {
        Session.FromClient(afterId(Begin(GlusterRpc.FileProgram, (int)operation, thread).Id(Photo)).ToRecord());
        return lastXid;
    }

    private protected int Call(FileOperation operation, long file, int thread = 1) => Call(operation, thread, call => call.Hyper(file));

    /// <summary>Returns the client's descriptor.</summary>
    private protected long Open(FileOperation operation = FileOperation.Open, int flags = 2)
    {
        var xid = Call(operation, thread: 1, call => call.Ints(flags));
        Answer(Take(), content: reply => reply.Hyper(70));
        return replies[xid].Record.ReadLong(replies[xid].ContentAt);
    }

    private protected int Lock(long file, int thread = 1, LockType type = LockType.Write, long start = 0, long length = 0) => Call(
        FileOperation.Lock, thread,
        call => call.Hyper(file).Ints((int)LockCommand.SetOrWait, (int)type, (int)type, 0).Hyper(start).Hyper(length).Ints(thread));

    private protected long OpenAndLock(int thread = 1)
    {
        var file = Open();
        Lock(file, thread);
        Answer(Take());
        return file;
    }

    /// <param name="links">Those of each locked file.</param>
    private protected void Stop(int links = 1)
    {
        Session.AnnounceStop();
        foreach (var status in Sent.FindAll(call => call.Operation == FileOperation.Fstat))
            Answer(status, content: reply => reply.Raw(new byte[GlusterRpc.LinksAt]).Ints(links));
        Session.Disconnect();
    }

    /// <summary>The next server gives each file the descriptor 80. The reclaims stay in <see cref="Sent"/>.</summary>
    private protected void Reconnect(int openErrno = 0)
    {
        Sent.Clear();
        Pings.Clear();
        Session.Connect(Send);
        Answer(Take());
        while (Sent is [{ Operation: FileOperation.Open or FileOperation.OpenDirectory }, ..])
            Answer(Take(), openErrno, reply => reply.Hyper(80));
    }

    private protected void Pass(double seconds)
    {
        for (var tenth = 0; tenth < seconds * 10; tenth++)
        {
            time.Advance(TimeSpan.FromMilliseconds(100));
            Session.Tick();
            if (RepliesToPings && Pings is [var ping])
                Answer(ping);
            Pings.Clear();
        }
    }

    private void Send(RpcRecord record)
    {
        var call = new ClientCall(new XdrWriter().Raw(record.Bytes.Span[RpcRecord.MarkBytes..]).ToRecord());
        (call.IsPing ? Pings : Sent).Add(call);
    }

    /// <summary>The thread's number is also the owner of its locks.</summary>
    private XdrWriter Begin(int program, int procedure, int thread) => new XdrWriter()
        .Ints(++lastXid, 0, 2, program, 400, procedure, 390040)
        .Opaque(new XdrWriter().Ints(thread, 0, 0, 0, 0, 0, 0, 1, 33, sizeof(long)).Hyper(thread).Written).Ints(0, 0);
}
