using System.Runtime.InteropServices;

namespace Orchestrator.Linux;

/// <summary>
/// Decompresses zstd (RFC 8878) with the system's library. dpkg and systemd need that library, so it is installed and gets security
/// updates. The input may consist of several frames, with skippable ones between them.
/// </summary>
/// <exception cref="DllNotFoundException">The library is not installed.</exception>
public sealed unsafe partial class ZstdDecoder : IDisposable
{
    private const string Library = "libzstd.so.1";

    private readonly Context context = ZSTD_createDStream();

    /// <summary>Whether the input is incomplete if it ends here.</summary>
    public bool IsWithinFrame { get; private set; } = true;

    /// <summary>Whether there is more output without further input.</summary>
    public bool HoldsOutput { get; private set; }

    /// <returns>The number of bytes written to <paramref name="output"/>.</returns>
    /// <exception cref="InvalidDataException">The input is damaged.</exception>
    public int Decompress(ReadOnlySpan<byte> input, Span<byte> output, out int consumed)
    {
        fixed (byte* source = input, target = output)
        {
            var from = new ZstdBuffer { Start = source, Size = (nuint)input.Length };
            var to = new ZstdBuffer { Start = target, Size = (nuint)output.Length };
            var result = ZSTD_decompressStream(context, ref to, ref from);
            if (ZSTD_isError(result) != 0)
                throw new InvalidDataException($"its zstd stream cannot be read: {Marshal.PtrToStringUTF8(ZSTD_getErrorName(result))}");
            consumed = (int)from.Position;
            IsWithinFrame = result != 0;
            HoldsOutput = IsWithinFrame && to.Position == to.Size;
            return (int)to.Position;
        }
    }

    public void Dispose() => context.Dispose();

    [LibraryImport(Library)]
    private static partial Context ZSTD_createDStream();

    [LibraryImport(Library)]
    private static partial nuint ZSTD_freeDStream(nint context);

    [LibraryImport(Library)]
    private static partial nuint ZSTD_decompressStream(Context context, ref ZstdBuffer output, ref ZstdBuffer input);

    [LibraryImport(Library)]
    private static partial uint ZSTD_isError(nuint result);

    [LibraryImport(Library)]
    private static partial nint ZSTD_getErrorName(nuint result);

    /// <summary>ZSTD_inBuffer and ZSTD_outBuffer.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct ZstdBuffer
    {
        public byte* Start;
        public nuint Size;
        public nuint Position;
    }

    private sealed class Context() : SafeHandle(0, ownsHandle: true)
    {
        public override bool IsInvalid => handle == 0;

        protected override bool ReleaseHandle() => ZSTD_freeDStream(handle) == 0;
    }
}
