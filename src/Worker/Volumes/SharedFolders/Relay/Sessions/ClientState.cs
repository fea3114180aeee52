using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

/// <summary>
/// The open files and the locks that a client has at its server. The client knows its files by the relay's descriptors, which stay the same
/// at the next server.
/// </summary>
/// <param name="noteHolder">See <see cref="Callers.NoteHolder"/>.</param>
internal sealed class ClientState(Action<RpcRecord> toClient, Func<int, string?> noteHolder)
{
    private readonly Dictionary<long, OpenFile> files = [];
    private long lastDescriptor;

    internal HeldLocks Locks { get; } = new();

    /// <summary>The call with which the client has connected; null until a server has accepted it.</summary>
    internal byte[]? Handshake { get; private set; }

    internal void Reply(ClientCall call, int errno) => Reply(call, GlusterRpc.Reply(errno));

    internal OpenFile? FindFile(ClientCall call) => call.Descriptors is [var first, ..] ? files.GetValueOrDefault(first.Value) : null;

    internal void Forward(ClientCall call, ServerConnection server)
    {
        var file = FindFile(call);
        if (!TryTranslate(call))
        {
            CloseOrFail(call, Errno.EIO);
            return;
        }

        if (call.Closes)
            Close(call);
        if (call.Operation is FileOperation.ReadDirectory or FileOperation.ReadDirectoryPlus && file?.Listing is { } listing)
            List(call, listing, listing.Seek(call.Record.ReadLong(call.AfterId + sizeof(long))), server);
        else
            server.Call(call.Record, call, reply => Complete(call, file, reply));
    }

    /// <summary>Replies without a server. What the client gives up is not restored at the next one, so that always succeeds.</summary>
    internal void CloseOrFail(ClientCall call, int errno)
    {
        if (call.Closes)
            Close(call);
        Reply(call, call.Closes ? 0 : errno);
    }

    /// <summary>
    /// The next server lacks the files that programs have deleted, and their holders may go on. If a restore takes a file away, another
    /// program would create it again, and get a second lock.
    /// </summary>
    internal void FindDeleted(ServerConnection server)
    {
        foreach (var file in Locks.All.Select(held => held.File).Distinct())
        {
            if (file.Descriptor is { } descriptor)
                server.Call(GlusterRpc.Status(file.Id, descriptor), origin: null, reply => file.IsDeleted = HasNoName(reply));
        }

        static bool HasNoName(ServerReply status) =>
            !status.HasSucceeded || status.Record.ReadInt(status.ContentAt + GlusterRpc.LinksAt) == 0;
    }

    internal void ForgetServer()
    {
        foreach (var file in files.Values)
        {
            file.Descriptor = null;
            file.Listing?.ChangeServer();
        }
    }

    /// <summary>Opens the files and takes their locks again. That is complete when the server is idle.</summary>
    internal void Restore(ServerConnection server)
    {
        foreach (var file in files.Values.Where(file => !file.IsLost))
        {
            var call = file.Listing is null ? GlusterRpc.Reopen(file.Id, file.Flags) : GlusterRpc.ReopenDirectory(file.Id);
            server.Call(call, origin: null, reply => Reclaim(file, reply, server));
        }
    }

    /// <param name="server">Null: there is none.</param>
    internal static void Lose(OpenFile file, ServerConnection? server)
    {
        if (file.Descriptor is { } descriptor)
            server?.Call(GlusterRpc.Release(file.Id, descriptor), origin: null, _ => { });
        (file.Descriptor, file.IsLost) = (null, true);
    }

    private void Reclaim(OpenFile file, ServerReply opened, ServerConnection server)
    {
        file.Descriptor = opened.HasSucceeded ? opened.Record.ReadLong(opened.ContentAt) : null;
        if (!opened.HasSucceeded && file.IsDeleted)
            Locks.RemoveTakenWith(file);
        if (file is not { IsLost: false, Descriptor: { } descriptor })
        {
            Lose(file, server);
            return;
        }

        foreach (var held in Locks.TakenWith(file))
        {
            server.Call(GlusterRpc.Reclaim(file.Id, descriptor, held.Range), origin: null, reply =>
            {
                if (!reply.HasSucceeded)
                    Lose(file, server);
            });
        }
    }

    private bool TryTranslate(ClientCall call)
    {
        foreach (var (at, value) in call.Descriptors)
        {
            if (files.GetValueOrDefault(value)?.Descriptor is not { } descriptor)
                return false;
            call.Record.WriteLong(at, descriptor);
        }

        return true;
    }

    /// <summary>It counts from the call on, because the program no longer relies on what it gives up.</summary>
    private void Close(ClientCall call)
    {
        if (FindFile(call) is not { } file)
            return;
        if (call.Unlocks)
        {
            Locks.Set(new(file, call.Lock, Container: null));
        }
        else if (call.Operation == FileOperation.Flush)
        {
            Locks.RemoveOwner(file, call.ReadOwner());
        }
        else
        {
            Locks.RemoveTakenWith(file);
            files.Remove(call.Descriptors[0].Value);
        }
    }

    private void List(ClientCall call, Listing listing, long? offset, ServerConnection server)
    {
        if (offset is not { } known)
        {
            Reply(call, Errno.EIO);
            return;
        }

        call.Record.WriteLong(call.AfterId + sizeof(long), known);
        server.Call(call.Record, call, reply =>
        {
            var (entries, next) = reply.HasSucceeded ? listing.Take(reply, call.Operation) : (reply.Record, 0);
            if (entries is null)
                List(call, listing, next, server);
            else
                Reply(call, entries);
        });
    }

    private void Complete(ClientCall call, OpenFile? file, ServerReply reply)
    {
        if (reply.HasSucceeded)
            Note(call, file, reply);
        Reply(call, reply.Record);
    }

    private void Note(ClientCall call, OpenFile? file, ServerReply reply)
    {
        var (request, idAt) = (call.Record, call.AfterId - GlusterRpc.IdBytes);
        switch (call)
        {
            case { IsHandshake: true }:
                Handshake = request.Bytes.ToArray();
                break;
            case { Operation: FileOperation.Open }:
                Add(new(request.ReadId(idAt), request.ReadInt(call.AfterId), listing: null), reply, reply.ContentAt);
                break;
            case { Operation: FileOperation.OpenDirectory }:
                Add(new(request.ReadId(idAt), flags: 0, new()), reply, reply.ContentAt);
                break;
            case { Operation: FileOperation.Create }: // its reply has the new file's attributes, which begin with the id
                var created = new OpenFile(reply.Record.ReadId(reply.ContentAt), request.ReadInt(call.AfterId), listing: null);
                Add(created, reply, reply.ContentAt + GlusterRpc.AttributesBytes);
                break;
            case { AsksForLock: true, Command: not LockCommand.Get } when file is not null:
                Locks.Set(new(file, call.Lock, noteHolder(call.Thread)));
                break;
            default:
                break;
        }
    }

    private void Add(OpenFile file, ServerReply reply, int descriptorAt)
    {
        file.Descriptor = reply.Record.ReadLong(descriptorAt);
        files.Add(++lastDescriptor, file);
        reply.Record.WriteLong(descriptorAt, lastDescriptor);
    }

    private void Reply(ClientCall call, RpcRecord reply)
    {
        reply.Xid = call.Xid;
        toClient(reply);
    }
}
