using System.Text;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;

/// <summary>The file operations that the relay looks into, by their numbers.</summary>
internal enum FileOperation
{
    None = 0, Open = 11, Read = 12, Write = 13, Flush = 15, Fsync = 16, OpenDirectory = 20, FsyncDirectory = 21, Create = 23,
    Ftruncate = 24, Fstat = 25, Lock = 26, ReadDirectory = 28, Fgetxattr = 35, Fsetxattr = 36, Fsetattr = 39, ReadDirectoryPlus = 40,
    Release = 41, ReleaseDirectory = 42, Fremovexattr = 43, Fallocate = 44, Discard = 45, ZeroFill = 46, Seek = 48, CopyFileRange = 56,
}

internal enum LockCommand
{
    Get,
    Set,
    SetOrWait,
}

internal enum LockType
{
    Read,
    Write,
    Unlock,
}

/// <summary>The messages that the relay makes itself, in version 4.0 of the protocol, which GlusterFS has spoken since 2018.</summary>
internal static class GlusterRpc
{
    internal const int FileProgram = 1298437, HandshakeProgram = 14398633, DumpProgram = 123451501, PingProcedure = 2;
    internal const int IdBytes = 16, AttributesBytes = 148;

    /// <summary>The position of the number of links in a file's attributes.</summary>
    internal const int LinksAt = 128;

    private const int FileVersion = 400, DumpVersion = 1, RpcVersion = 2, CredentialFlavor = 390040;

    /// <summary>After its result, a reply has attributes and dictionaries. Zeros are valid for all, and no reply has so many.</summary>
    private const int ReplyPadding = 1024;

    private const int CreationFlags = 0x2c0; // O_CREAT, O_EXCL and O_TRUNC

    private static ReadOnlySpan<int> NoDictionary => [0, -1, 0];

    /// <summary>The position after a dictionary, which begins with the size of its pairs.</summary>
    internal static int SkipDictionary(RpcRecord record, int at) => at + (NoDictionary.Length * sizeof(int)) + record.ReadInt(at);

    /// <param name="errno">0: the call has succeeded.</param>
    internal static RpcRecord Reply(int errno) =>
        new XdrWriter().Ints(0, 1, 0, 0, 0, 0, errno == 0 ? 0 : -1, errno).Raw(new byte[ReplyPadding]).ToRecord();

    internal static RpcRecord Ping() => Begin((DumpProgram, DumpVersion), PingProcedure, pid: 0, owner: 0).ToRecord();

    /// <summary>The client's handshake with a new identity. With the former one, a server would join the two connections.</summary>
    internal static RpcRecord Handshake(ReadOnlySpan<byte> original, Guid identity)
    {
        var copy = new XdrWriter().Raw(original[RpcRecord.MarkBytes..]).ToRecord();
        var prefix = "CTX_ID:"u8;
        var at = original.IndexOf(prefix) is >= 0 and var found ? found : throw new IOException("the client's handshake has no identity");
        Encoding.ASCII.GetBytes(identity.ToString(), copy.Bytes.Span[(at + prefix.Length)..]);
        return copy;
    }

    internal static RpcRecord Reopen(Guid file, int flags) =>
        Begin(FileOperation.Open).Id(file).Ints(flags & ~CreationFlags).Ints(NoDictionary).ToRecord();

    internal static RpcRecord ReopenDirectory(Guid directory) =>
        Begin(FileOperation.OpenDirectory).Id(directory).Ints(NoDictionary).ToRecord();

    internal static RpcRecord Release(Guid file, long descriptor) =>
        Begin(FileOperation.Release).Id(file).Hyper(descriptor).Ints(NoDictionary).ToRecord();

    internal static RpcRecord Status(Guid file, long descriptor) =>
        Begin(FileOperation.Fstat).Id(file).Hyper(descriptor).Ints(NoDictionary).ToRecord();

    /// <summary>Takes the lock if it is free.</summary>
    internal static RpcRecord Reclaim(Guid file, long descriptor, LockRequest held) => Begin(FileOperation.Lock, held.Pid, held.Owner)
        .Id(file).Hyper(descriptor).Ints((int)LockCommand.Set, (int)held.Type, (int)held.Type, 0)
        .Hyper(held.Start).Hyper(held.End == long.MaxValue ? 0 : held.End - held.Start + 1)
        .Ints(held.Pid, sizeof(long)).Hyper(held.Owner).Ints(NoDictionary).ToRecord();

    /// <summary>Makes the server reply with <c>EINTR</c> to the thread's wait for a lock of the file, if that has begun.</summary>
    internal static RpcRecord Interrupt(Guid file, long descriptor, int thread) => Begin(FileOperation.Fgetxattr, thread)
        .Id(file).Hyper(descriptor).Ints(1).Opaque("glusterfs.intrlk.tposix.kblocked"u8).Ints(NoDictionary).ToRecord();

    private static XdrWriter Begin(FileOperation operation, int pid = 0, long owner = 0) =>
        Begin((FileProgram, FileVersion), (int)operation, pid, owner);

    /// <summary>The credential has the pid, the user, the group, flags, a time, further groups, and the owner of locks.</summary>
    private static XdrWriter Begin((int Number, int Version) program, int procedure, int pid, long owner) => new XdrWriter()
        .Ints(0, 0, RpcVersion, program.Number, program.Version, procedure, CredentialFlavor)
        .Opaque(new XdrWriter().Ints(pid, 0, 0, 0, 0).Hyper(0).Ints(0, sizeof(long)).Hyper(owner).Written).Ints(0, 0);
}
