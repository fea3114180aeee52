using System.ComponentModel;
using System.Diagnostics;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Client;

/// <summary>Connects to a daemon through ssh, one ssh program for each connection. Its own errors go to our stderr.</summary>
/// <param name="program">The ssh program.</param>
internal sealed class EngineSsh(SshAddress to, string program) : IDisposable
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock guard = new();
    private readonly List<Task> exits = [];

    /// <exception cref="EngineUnreachableException">There is no ssh program.</exception>
    internal DaemonConnection Dial()
    {
        var start = new ProcessStartInfo(program, to.Arguments)
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, UseShellExecute = false,
        };
        Process ssh;
        try
        {
            ssh = Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new EngineUnreachableException($"cannot connect to {to.Url}: {program} cannot be started: {e.Message}", e);
        }

        var connection =
            new Connection(ssh, new Pipes(ssh.StandardInput.BaseStream, ssh.StandardOutput.BaseStream), ssh.WaitForExitAsync());
        lock (guard)
        {
            exits.RemoveAll(exit => exit.IsCompleted);
            exits.Add(connection.Exit);
        }

        return connection;
    }

    /// <summary>Waits briefly for the ssh programs, which end with their connections.</summary>
    public void Dispose()
    {
        lock (guard)
            Task.WaitAll([.. exits], ExitTimeout);
    }

    private sealed class Connection(Process ssh, Pipes pipes, Task exit) : DaemonConnection(pipes)
    {
        internal Task Exit => exit;

        internal override bool HasEnded => exit.IsCompleted;

        internal override void CloseInput() => pipes.CloseInput();

        internal override void Abort() => ssh.Kill();
    }

    /// <summary>The input and the output of ssh as one stream.</summary>
    private sealed class Pipes(Stream input, Stream output) : AsyncForwardStream
    {
        public override bool CanRead => true;

        public override bool CanWrite => true;

        internal void CloseInput() => input.Dispose();

        public override int Read(Span<byte> buffer) => output.Read(buffer);

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            output.ReadAsync(buffer, cancellationToken);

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

        protected override void Dispose(bool disposing)
        {
            if (disposing)
            {
                using (output)
                    CloseQuietly();
            }

            base.Dispose(disposing);
        }

        private void CloseQuietly()
        {
            try
            {
                CloseInput();
            }
            catch (IOException)
            {
                // ssh has ended, and the write that it missed has already failed.
            }
        }
    }
}
