using System.Runtime.Versioning;
using System.Text;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Local;

/// <summary>The console of Windows. It writes UTF-8 and understands control sequences until this object is disposed.</summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsTerminal : LocalTerminal, IDisposable
{
    private static readonly TimeSpan SizeInterval = TimeSpan.FromMilliseconds(250);

    private readonly Encoding? formerEncoding;
    private volatile bool isRaw;

    internal WindowsTerminal()
    {
        if (!IsTerminal(Output) && !IsTerminal(Error))
            return;
        formerEncoding = Console.OutputEncoding;
        Console.OutputEncoding = new UTF8Encoding(false);
        if (Environment.GetEnvironmentVariable("WT_SESSION") is not null)
            return;
        // Windows Terminal understands control sequences from the start. In another console, cmd.exe switches them on and leaves them so.
        using var cmd = LocalProgram.TryStart(new(Path.Combine(Environment.SystemDirectory, "cmd.exe"), "/d /c rem"));
        cmd?.WaitForExit();
    }

    public void Dispose()
    {
        if (formerEncoding is not null)
            Console.OutputEncoding = formerEncoding;
    }

    internal override Stream Open(int descriptor) => descriptor switch
    {
        Input => isRaw ? new KeyStream() : Console.OpenStandardInput(),
        Output => Console.OpenStandardOutput(),
        _ => Console.OpenStandardError(),
    };

    internal override TerminalSize? Measure(int descriptor) =>
        IsTerminal(descriptor) ? new(Console.WindowHeight, Console.WindowWidth) : null;

    internal override Action EnterRaw()
    {
        (isRaw, Console.TreatControlCAsInput) = (true, true);
        return () => (isRaw, Console.TreatControlCAsInput) = (false, false);
    }

    internal override IDisposable WatchSize(Action changed)
    {
        var last = Measure(Output);
        return TimeProvider.System.CreateTimer(_ =>
        {
            var now = Measure(Output);
            if (Interlocked.Exchange(ref last, now) != now)
                changed();
        }, null, SizeInterval, SizeInterval);
    }

    /// <summary>The keys that are pressed, as the bytes of a terminal.</summary>
    private sealed class KeyStream : ForwardStream
    {
        private readonly Encoder encoder = Encoding.UTF8.GetEncoder(); // joins the two halves of a surrogate pair
        private readonly byte[] bytes = new byte[32];
        private ReadOnlyMemory<byte> pending;

        public override bool CanRead => true;

        public override int Read(Span<byte> buffer)
        {
            while (pending.IsEmpty)
                pending = bytes.AsMemory(0, encoder.GetBytes(XtermKeys.Encode(Console.ReadKey(intercept: true)), bytes, flush: false));
            var count = Math.Min(buffer.Length, pending.Length);
            pending.Span[..count].CopyTo(buffer);
            pending = pending[count..];
            return count;
        }
    }
}
