using System.Diagnostics;
using System.IO.Hashing;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

/// <summary>A volume, its sender and a received copy, which are connected by a pair of sockets for each copy.</summary>
internal sealed class CopyFixture : IDisposable
{
    private readonly string? commits;
    private ulong sequence;

    /// <param name="parent">By default memory, in which the hundreds of syncs of a test cost nothing.</param>
    internal CopyFixture(
        string parent = "/dev/shm", CopyLimits? limits = null, TimeProvider? time = null, string? commits = null,
        VolumeWrites? writes = null)
    {
        Root = Directory.CreateDirectory(Path.Combine(parent, $"orch-test-{Guid.NewGuid():N}")).FullName;
        Data = Directory.CreateDirectory(Path.Combine(Root, "data")).FullName;
        (time, limits) = (time ?? TimeProvider.System, limits ?? Patient);
        Sender = new(Data, Path.Combine(Root, "work"), new(FreezeAsync, time, limits) { Writes = writes }, time, limits);
        ReceivedCopy = ReceivedCopy.Open(Path.Combine(Root, "replica"), commits);
        this.commits = commits;
    }

    /// <summary>Limits that a starved machine does not reach.</summary>
    internal static CopyLimits Patient { get; } = new() { MaxFreeze = TimeSpan.FromHours(1), ShortFreeze = TimeSpan.FromHours(1) };

    internal string Root { get; }

    internal string Data { get; }

    internal VolumeSender Sender { get; }

    internal ReceivedCopy ReceivedCopy { get; set; }

    internal string Copy => ReceivedCopy.Folder.Data;

    internal Action? OnFreeze { get; set; }

    internal Action? OnThaw { get; set; }

    internal Func<CopyMark, bool> Admits { get; set; } = _ => true;

    /// <summary>Runs the receiver, and gives it the commit of its group.</summary>
    internal Func<Func<Func<Task>?, Task>, Task> Join { get; set; } = receive => receive(null);

    internal Action<CopyProgress>? Progress { get; set; }

    /// <summary>The offset of a byte of the sender's stream in which a bit is flipped.</summary>
    internal long? FlipAt { get; set; }

    /// <summary>The offset at which the sender's stream ends.</summary>
    internal long? CutAt { get; set; }

    /// <summary>A tree as find and GNU tar see it: names, kinds, owners, modes, times, links, attributes, holes and content.</summary>
    internal static string Describe(string tree) => Bash(tree, """
        find . -printf '%p %y %m %U %G %T@ %l\n' | LC_ALL=C sort | cat -v
        tar -c --sort=name --format=posix --numeric-owner --xattrs --xattrs-include='*' --sparse --sparse-version=0.0 \
            --warning=no-file-ignored --pax-option=delete=atime,delete=ctime,exthdr.name=x . | cksum
        """);

    /// <summary>As <see cref="Describe"/>, without extended attributes, for UTF-8 names only, and without starting a program.</summary>
    internal static string List(string tree)
    {
        var firstNames = new Dictionary<ulong, string>();
        using var root = FileSystems.OpenDirectory(tree);
        return string.Join('\n', Lines("."));

        IEnumerable<string> Lines(string path)
        {
            var (status, full) = (Inodes.Status(root, path)!.Value, Path.Combine(tree, path));
            firstNames.TryAdd(status.Inode, path);
            var line = $"{path} {firstNames[status.Inode]} {status.Kind} {status.Permissions} {status.Uid} {status.Gid} {status.Modified}";
            return status.Kind switch
            {
                FileKind.Directory =>
                    [line, .. FileTree.Names(full).Order(StringComparer.Ordinal).SelectMany(name => Lines($"{path}/{name}"))],
                FileKind.Regular => [$"{line} {status.Size}", .. Extents(full)],
                _ => [$"{line} {new FileInfo(full).LinkTarget}"],
            };
        }
    }

    internal static string Bash(string folder, string script)
    {
        using var process = Process.Start(new ProcessStartInfo("bash", ["-eo", "pipefail", "-c", script])
        {
            WorkingDirectory = folder, RedirectStandardOutput = true, UseShellExecute = false,
        })!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? output : throw new InvalidOperationException($"exit code {process.ExitCode}: {script}");
    }

    internal void Change(string script) => Bash(Data, script);

    internal void Write(string path, string text) => File.WriteAllText(Path.Combine(Data, path), text);

    internal void AssertEqual() => Assert.Equal(List(Data), List(Copy));

    internal void Reopen() => ReceivedCopy = ReceivedCopy.Open(ReceivedCopy.Folder.Root, commits);

    internal Task<CopyResult> SendAsync(CopyKind kind) => SendAsync(new CopyRequest("v", 1, ++sequence, kind), CancellationToken.None);

    internal async Task<CopyResult> SendAsync(CopyRequest request, CancellationToken cancel)
    {
        var address = new UnixDomainSocketEndPoint($"\0orch-test-{Guid.NewGuid():N}");
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        using var near = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(address);
        listener.Listen();
        await near.ConnectAsync(address, CancellationToken.None);
        var receiving = ReceiveAsync(await listener.AcceptAsync(CancellationToken.None));
        try
        {
            await using var stream = new FaultyStream(near, FlipAt, CutAt);
            return await Sender.SendAsync(stream, request, Progress, cancel);
        }
        finally
        {
            await receiving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (receiving.Exception?.InnerException is { } fault and not (ReplicationException or OperationCanceledException))
                Assert.Fail(fault.ToString());
        }
    }

    public void Dispose() => FileTree.Delete(Root);

    private static IEnumerable<string> Extents(string path)
    {
        using var file = File.OpenHandle(path);
        for (var end = 0L; FileBlocks.FindData(file, end) is { } start;)
        {
            end = FileBlocks.FindHole(file, start)!.Value;
            var data = new byte[end - start];
            FileBlocks.Read(file, data, start);
            yield return $"  {start} to {end}: {XxHash3.HashToUInt64(data)}";
        }
    }

    private async Task ReceiveAsync(Socket socket)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        await Join(commit => ReceivedCopy.ReceiveAsync(stream, Admits, commit, CancellationToken.None));
    }

    private Task<IAsyncDisposable> FreezeAsync(CancellationToken cancel)
    {
        OnFreeze?.Invoke();
        return Task.FromResult<IAsyncDisposable>(new Thaw(OnThaw));
    }

    private sealed class Thaw(Action? thawed) : IAsyncDisposable
    {
        public ValueTask DisposeAsync()
        {
            thawed?.Invoke();
            return ValueTask.CompletedTask;
        }
    }

    private sealed class FaultyStream(Socket socket, long? flipAt, long? cutAt) : NetworkStream(socket, ownsSocket: true)
    {
        private long written;

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var bytes = buffer.ToArray();
            if (flipAt - written is { } at and >= 0 && at < bytes.Length)
                bytes[at] ^= (byte)(1 << (int)(at % 8));
            var count = (int)Math.Min(bytes.Length, cutAt - written ?? long.MaxValue);
            written += count;
            await base.WriteAsync(bytes.AsMemory(0, count), cancellationToken);
            if (count < bytes.Length)
                Socket.Shutdown(SocketShutdown.Both);
        }
    }
}
