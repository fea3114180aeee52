using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Sending;

namespace Orchestrator.Worker.Volumes.Replication;

/// <summary>
/// Copies a volume that a container has mounted, over the container's stdio. Files cannot be renamed across mounts, so the received copy is
/// staged inside the volume. The volume's own files stay as they are until the final copy is verified and durable.
/// </summary>
/// <param name="data">The mount point.</param>
public sealed class StagedVolume(string data)
{
    private const string StagingName = ".orch-import";

    private string Staging => Path.Combine(data, StagingName);

    /// <summary>The verified copy, while the volume's former files are deleted.</summary>
    private string Verified => Path.Combine(Staging, "verified");

    /// <summary>The rest of that copy, while its files are moved up into the volume.</summary>
    private string Moving => Path.Combine(Staging, "moving");

    /// <param name="work">A folder outside of the volume. With that of the last copy, unchanged files are not read again.</param>
    /// <param name="kind"><see cref="CopyKind.PreCopy"/> or <see cref="CopyKind.Final"/>.</param>
    public void Send(string work, CopyKind kind, (Stream Input, Stream Output) streams, TimeProvider time, CancellationToken cancel)
    {
        var limits = new CopyLimits();
        var freeze = new WriterFreeze(_ => throw new InvalidOperationException("a staged copy freezes no writer"), time, limits);
        SendSession.Run(new(data, work, freeze, time, limits), streams, new(StagingName, 0, 0, kind), null, cancel);
    }

    /// <summary>Receives one copy. A final one then replaces the volume's files.</summary>
    public async Task ReceiveAsync((Stream Input, Stream Output) streams, CancellationToken cancel)
    {
        Install();
        DirectoryStack.CreatePrivate(Staging);
        var received = ReceivedCopy.Open(Path.Combine(Staging, "replica"));
        await received.ReceiveAsync(new CopyChannel(streams.Input, streams.Output, null, cancel), _ => true, keepsSnapshot: false, cancel);
        if (received.Mark is not { Kind: CopyKind.Final })
            return;
        received.Promote(Verified);
        Install();
    }

    /// <exception cref="ReplicationException">The volume has files.</exception>
    public void RequireEmpty()
    {
        if (Files(data) is [var first, ..])
            throw new ReplicationException($"the volume has files of its own, such as {first}: remove the volume, or rename it");
    }

    /// <summary>Deletes the volume's files. A copy that is not final stays, so that the next one sends only the changes.</summary>
    public void Clear()
    {
        Install();
        DeleteFiles();
    }

    /// <summary>Deletes a copy that is not final. The volume then has all of its former files, or all of the final copy.</summary>
    public void Discard()
    {
        Install();
        if (Directory.Exists(Staging))
            FileTree.Delete(Staging);
    }

    private static List<string> Files(string folder) => [.. FileTree.Names(folder).Where(name => name != StagingName)];

    /// <summary>Puts a verified copy in place of the volume's files. After a crash at any step, it goes on from there.</summary>
    private void Install()
    {
        if (Directory.Exists(Verified))
        {
            DeleteFiles();
            Inodes.RenameToNew(Verified, Moving);
            FileOps.SyncDirectory(Staging);
        }

        if (!Directory.Exists(Moving))
            return;
        using var from = FileSystems.OpenDirectory(Moving);
        using var to = FileSystems.OpenDirectory(data);
        var root = Inodes.Status(from);
        Inodes.SetOwner(to, root.Uid, root.Gid);
        AttributeSet.From(from).ApplyTo(to);
        Inodes.SetPermissions(to, root.Permissions);
        foreach (var name in Files(Moving))
            Inodes.RenameToNew(Path.Combine(Moving, name), Path.Combine(data, name));
        FileOps.SyncDirectory(data);
        FileTree.Delete(Staging);
        Inodes.SetTimes(to, root.Accessed, root.Modified);
        FileOps.SyncDirectory(data);
    }

    private void DeleteFiles()
    {
        using var root = FileSystems.OpenDirectory(data);
        foreach (var name in Files(data))
            FileTree.Delete(root, name);
        FileOps.SyncDirectory(data);
    }
}
