using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Client.Ssh;

/// <summary>A running ssh, whose input and output are one stream. Its questions and errors go to the user's terminal.</summary>
internal sealed class SshProcess : AsyncForwardStream
{
    private readonly Process ssh;
    private readonly Stream input;
    private readonly Stream output;

    /// <summary>Has the bytes from <see cref="start"/> to <see cref="end"/> that a search has read ahead.</summary>
    private byte[] ahead = new byte[4096];
    private int start;
    private int end;

    private SshProcess(Process ssh)
    {
        this.ssh = ssh;
        input = ssh.StandardInput.BaseStream;
        output = ssh.StandardOutput.BaseStream;
    }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    internal bool HasEnded => ssh.HasExited;

    private ReadOnlySpan<byte> Unread => ahead.AsSpan(start, end - start);

    /// <exception cref="EngineUnreachableException">There is no such program.</exception>
    internal static SshProcess Start(string program, IReadOnlyList<string> arguments)
    {
        try
        {
            return new(Process.Start(new ProcessStartInfo(program, arguments)
            {
                UseShellExecute = false, RedirectStandardInput = true, RedirectStandardOutput = true,
            })!);
        }
        catch (Win32Exception e)
        {
            throw new EngineUnreachableException($"{program} cannot be started: {e.Message}; install ssh's client (Debian: openssh-client)", e);
        }
    }

    /// <summary>Reads up to the first of the markers, and leaves that marker unread. It is null if the output ends before.</summary>
    internal async Task<(byte[] Before, string? Marker)> ReadUntilAsync(string[] markers, CancellationToken stop)
    {
        do
        {
            if (FindFirst(markers) is var (at, marker))
                return (Take(at), marker);
        }
        while (await FillAsync(stop));
        return (Take(end - start), null);
    }

    /// <exception cref="IOException">The output ends inside the line.</exception>
    internal async Task<string> ReadLineAsync(CancellationToken stop)
    {
        if (await ReadUntilAsync(["\n"], stop) is not (var line, not null))
            throw new IOException("the connection of ssh has ended");
        start++;
        return Encoding.UTF8.GetString(line).TrimEnd('\r');
    }

    /// <summary>Puts bytes that were read too early before the rest of the output.</summary>
    internal void PutBack(ReadOnlySpan<byte> bytes)
    {
        ahead = [.. bytes, .. Unread];
        start = 0;
        end = ahead.Length;
    }

    /// <summary>A write to an ssh that has ended is no error, because its output and exit code say more.</summary>
    internal async Task SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken stop)
    {
        try
        {
            await WriteAsync(bytes, stop);
        }
        catch (IOException)
        {
            // The next read reports the end.
        }
    }

    internal async Task<int> WaitForExitAsync(CancellationToken stop)
    {
        await ssh.WaitForExitAsync(stop);
        return ssh.ExitCode;
    }

    internal void CloseInput() => input.Dispose();

    internal void Kill() => ssh.Kill();

    public override int Read(Span<byte> buffer) => Unread.IsEmpty ? output.Read(buffer) : ReadAhead(buffer);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        Unread.IsEmpty ? output.ReadAsync(buffer, cancellationToken) : new(ReadAhead(buffer.Span));

    // On Windows, the stream of a child's input has a buffer.
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        input.Write(buffer);
        input.Flush();
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await input.WriteAsync(buffer, cancellationToken);
        await input.FlushAsync(cancellationToken);
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// ssh ends by itself when the server's command has seen the end of its input. Waiting for that would cost a round trip.
    /// </summary>
    protected override void Dispose(bool disposing)
    {
        try
        {
            using (output)
                CloseInput();
        }
        catch (IOException)
        {
            // ssh has ended, and the write that it missed has already failed.
        }

        base.Dispose(disposing);
    }

    private (int At, string Marker)? FindFirst(string[] markers)
    {
        (int At, string Marker)? first = null;
        foreach (var marker in markers)
        {
            var at = Unread.IndexOf(Encoding.ASCII.GetBytes(marker));
            if (at >= 0 && !(first?.At < at))
                first = (at, marker);
        }

        return first;
    }

    private byte[] Take(int count)
    {
        var taken = Unread[..count].ToArray();
        start += count;
        return taken;
    }

    private int ReadAhead(Span<byte> buffer)
    {
        var count = Math.Min(buffer.Length, Unread.Length);
        Unread[..count].CopyTo(buffer);
        start += count;
        return count;
    }

    private async Task<bool> FillAsync(CancellationToken stop)
    {
        Unread.CopyTo(ahead);
        end -= start;
        start = 0;
        if (end == ahead.Length)
            Array.Resize(ref ahead, (end * 2) + 4096);
        var count = await output.ReadAsync(ahead.AsMemory(end), stop);
        end += count;
        return count > 0;
    }
}
