using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Consoles;

namespace Orchestrator.Shim.Consoles;

/// <summary>
/// Copies one session's input from its pipe to the container, as fast as the container reads. Used only on the event loop's thread.
/// </summary>
internal sealed class SessionInput(SafeFileHandle pipe)
{
    private const int BufferSize = 16 * 1024;
    private const int ReadsPerTurn = 16;

    private byte[] buffer = [];
    private int start;
    private int end;
    private ulong token;
    private bool final;

    /// <summary>Marks that the end of the pipe is the end of the session's input, and not only the end of the session.</summary>
    internal void MarkFinal() => final = true;

    internal void Begin(EventLoop loop, ContainerInput? target)
    {
        if (target is null)
            Close(loop); // the writer gets the error that nothing reads its input
        else if (!pipe.IsClosed)
            token = loop.Watch(pipe, () => Pump(loop, target));
    }

    internal void Close(EventLoop loop)
    {
        if (pipe.IsClosed)
            return;
        Pause(loop);
        pipe.Dispose();
    }

    private void Pump(EventLoop loop, ContainerInput target)
    {
        for (var turn = 0; turn < ReadsPerTurn && !pipe.IsClosed; turn++)
        {
            if (start == end && !Fill(loop, target))
                return;
            var count = target.Write(buffer.AsSpan(start, end - start));
            if (count == Fifo.NoReader)
            {
                Close(loop);
                return;
            }
            if (count < 0)
            {
                // The session's pipe fills up, and its writer has to wait.
                Pause(loop);
                target.WhenReady(loop, () => Continue(loop, target));
                return;
            }
            start += count;
        }
    }

    private bool Fill(EventLoop loop, ContainerInput target)
    {
        if (buffer.Length == 0)
            buffer = new byte[BufferSize];
        var count = Fifo.Read(pipe, buffer);
        if (count < 0)
            return false;
        start = 0;
        end = count;
        if (count > 0)
            return true;
        Close(loop);
        if (final)
            target.SessionEnded(loop);
        return false;
    }

    private void Continue(EventLoop loop, ContainerInput target)
    {
        if (pipe.IsClosed)
            return;
        token = loop.Watch(pipe, () => Pump(loop, target));
        Pump(loop, target);
    }

    private void Pause(EventLoop loop)
    {
        if (token != 0)
            loop.Unwatch(pipe, token);
        token = 0;
    }
}
