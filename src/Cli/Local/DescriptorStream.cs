using Microsoft.Win32.SafeHandles;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Local;

/// <summary>
/// A standard stream on macOS or Linux that is a pipe, a socket or a terminal. .NET's console streams ignore a closed pipe, so
/// <c>orch logs -f | head</c> would never end.
/// </summary>
internal sealed class DescriptorStream(FileStream file) : ForwardStream
{
    /// <summary>EAGAIN. Another process that shares the pipe, such as ssh, may have made it non-blocking.</summary>
    private static readonly int WouldBlock = OperatingSystem.IsLinux() ? 11 : 35;

    /// <summary>PIPE_BUF: a pipe takes all of these bytes or none, so a write can be repeated.</summary>
    private static readonly int AtomicBytes = OperatingSystem.IsLinux() ? 4096 : 512;

    /// <summary>EIO: the terminal's other end is closed.</summary>
    private const int HungUp = 5;

    public override bool CanRead => file.CanRead;

    public override bool CanWrite => file.CanWrite;

    /// <summary>A file gets the console's stream, because a file stream keeps an offset of its own, which the shell does not see.</summary>
    internal static Stream Open(int descriptor)
    {
        var file = new FileStream(
            new SafeFileHandle(descriptor, ownsHandle: false), descriptor == LocalTerminal.Input ? FileAccess.Read : FileAccess.Write, 0);
        if (!file.CanSeek)
            return new DescriptorStream(file);
        file.Dispose();
        return descriptor switch
        {
            LocalTerminal.Input => Console.OpenStandardInput(),
            LocalTerminal.Output => Console.OpenStandardOutput(),
            _ => Console.OpenStandardError(),
        };
    }

    public override int Read(Span<byte> buffer)
    {
        while (true)
        {
            try
            {
                return file.Read(buffer);
            }
            catch (IOException e) when (e.HResult == WouldBlock)
            {
                Pause();
            }
            catch (IOException e) when (e.HResult == HungUp)
            {
                return 0;
            }
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (buffer.Length > 0)
        {
            try
            {
                var part = buffer[..Math.Min(buffer.Length, AtomicBytes)];
                file.Write(part);
                buffer = buffer[part.Length..];
            }
            catch (IOException e) when (e.HResult == WouldBlock)
            {
                Pause();
            }
        }
    }

    /// <summary>Writes on the caller's thread. The base class would start the thread pool for it.</summary>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static void Pause() => Task.Delay(TimeSpan.FromMilliseconds(2), TimeProvider.System).Wait();
}
