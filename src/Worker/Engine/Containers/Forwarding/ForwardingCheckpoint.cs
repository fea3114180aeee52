using System.Globalization;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Worker.Engine.Containers.Logs;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>Records in a file how much of a container's log was sent, so that the next daemon can continue there.</summary>
internal sealed class ForwardingCheckpoint : IDisposable
{
    private readonly SafeFileHandle file;

    internal ForwardingCheckpoint(string path)
    {
        file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        var buffer = new byte[Length];
        var text = Encoding.ASCII.GetString(buffer, 0, RandomAccess.Read(file, buffer, 0))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (text is [var number, var offset, var began] && ulong.TryParse(number, CultureInfo.InvariantCulture, out var part)
            && long.TryParse(offset, CultureInfo.InvariantCulture, out var bytes)
                && long.TryParse(began, CultureInfo.InvariantCulture, out var ticks))
            Cursor = new ContainerLogCursor(part, bytes, ticks);
    }

    private const int Digits = 20;
    private const int Length = 3 * (Digits + 1);

    /// <summary>Null: nothing was sent yet.</summary>
    internal ContainerLogCursor? Cursor { get; private set; }

    /// <summary>Uses one small write, so that a crash of the daemon cannot leave half of it.</summary>
    internal void Set(ContainerLogCursor cursor)
    {
        Cursor = cursor;
        RandomAccess.Write(
            file, Encoding.ASCII.GetBytes(
                string.Create(CultureInfo.InvariantCulture, $"{cursor.Part,Digits} {cursor.Offset,Digits} {cursor.Began,Digits}\n")), 0);
    }

    public void Dispose() => file.Dispose();
}
