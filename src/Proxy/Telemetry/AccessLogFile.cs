using System.Buffers;
using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Proxy.Telemetry;

/// <summary>
/// Appends the requests to <c>access.log</c>, in batches and in the thread pool, so that no request waits for the disk. Each batch opens
/// the file again. So logrotate may move the file, and two proxies may append to it during a handover.
/// </summary>
internal sealed class AccessLogFile : IDisposable
{
    internal const string Name = "access.log";
    internal const long DefaultMaxBytes = 64 << 20;

    /// <summary>The rotated files, from <c>access.log.1</c> on.</summary>
    internal const int MaxRotated = 4;

    /// <summary>Lines beyond this backlog are dropped.</summary>
    private const int MaxPendingBytes = 8 << 20;

    private static readonly TimeSpan FlushDelay = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ReportFor = TimeSpan.FromMinutes(5);

    [ThreadStatic] private static ArrayBufferWriter<byte>? line;

    private readonly Lock guard = new();
    private readonly Lock writing = new();
    private readonly SafeFileHandle folder;
    private readonly ProxyOptions options;
    private readonly MonotonicClock clock;
    private readonly ITimer timer;
    private ArrayBufferWriter<byte> pending = new();
    private ArrayBufferWriter<byte> spare = new();
    private string? loss;
    private TimeSpan lostAt;

    /// <summary>Opens the folder while the proxy is root. Its parent is root's alone, so no other process of its user reaches it.</summary>
    internal AccessLogFile(string directory, ProxyOptions options, MonotonicClock clock)
    {
        const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        var parent = Directory.CreateDirectory(Path.GetDirectoryName(directory)!, OwnerOnly).FullName;
        (this.options, this.clock, folder) =
            (options, clock, FileOps.OpenDirectory(Directory.CreateDirectory(directory, OwnerOnly).FullName));
        if (options.User is { } user)
        {
            using var above = FileOps.OpenDirectory(parent);
            FileOps.ChangeOwner(above, Path.GetFileName(directory), user, user);
        }

        timer = clock.Time.CreateTimer(_ => Flush(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The reason why lines were lost in the last minutes.</summary>
    internal string? Problem
    {
        get
        {
            lock (guard)
                return loss is not null && clock.Now - lostAt < ReportFor ? $"lines of the access log were lost: {loss}" : null;
        }
    }

    internal void Add(in AccessRecord record, long number)
    {
        (line ??= new()).ResetWrittenCount();
        CombinedLogFormat.Write(line, record, number);
        lock (guard)
        {
            if (pending.WrittenCount == 0)
                timer.Change(FlushDelay, Timeout.InfiniteTimeSpan);
            if (pending.WrittenCount < MaxPendingBytes)
                pending.Write(line.WrittenSpan);
            else
                (loss, lostAt) = ("the disk is too slow", clock.Now);
        }
    }

    /// <summary>Creates the file even without lines: fail2ban does not start without it.</summary>
    internal void Flush()
    {
        lock (writing)
        {
            if (folder.IsClosed)
                return;
            lock (guard)
                (pending, spare) = (spare, pending);
            try
            {
                Append(spare.WrittenSpan);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                lock (guard)
                    (loss, lostAt) =
                        (failure.Message.Replace(FileOps.PathOf(folder), options.LogDirectory, StringComparison.Ordinal), clock.Now);
            }

            // The buffer of a burst is not kept.
            if (spare.WrittenCount < spare.Capacity / 16)
                spare = new();
            spare.ResetWrittenCount();
        }
    }

    public void Dispose()
    {
        timer.Dispose();
        if (pending.WrittenCount > 0)
            Flush();
        lock (writing)
            folder.Dispose();
    }

    private void Append(ReadOnlySpan<byte> lines)
    {
        var path = Path.Combine(FileOps.PathOf(folder), Name);
        if (new FileInfo(path) is { Exists: true } present && present.Length + lines.Length > options.MaxLogBytes)
        {
            for (var number = MaxRotated; number > 0; number--)
            {
                if ((number == 1 ? path : Numbered(number - 1)) is var older && File.Exists(older))
                    FileOps.Rename(older, Numbered(number));
            }
        }

        if (!File.Exists(path))
            File.AppendAllText(path, "");
        using var file = KernelFile.Open(path, KernelFile.WriteOnly | KernelFile.Append);
        RandomAccess.Write(file, lines, fileOffset: 0); // Linux appends in spite of the offset (pwrite(2))

        string Numbered(int number) => string.Create(CultureInfo.InvariantCulture, $"{path}.{number}");
    }
}
