using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.InteropServices.Marshalling;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Linux;

/// <summary>Marshals file names to the kernel in the encoding of <see cref="FileNames"/>.</summary>
[CustomMarshaller(typeof(string), MarshalMode.ManagedToUnmanagedIn, typeof(ToKernel))]
public static unsafe class FileNameMarshaller
{
    /// <summary>An encoded name that is valid during one call.</summary>
    public ref struct ToKernel
    {
        private byte* allocated;
        private Span<byte> bytes;

        public static int BufferSize => 512;

        public void FromManaged(string? managed, Span<byte> buffer)
        {
            ArgumentNullException.ThrowIfNull(managed);
            if (managed.Contains('\0', StringComparison.Ordinal))
                throw new ArgumentException("a file name has no zero byte", nameof(managed));
            var max = FileNames.GetMaxByteCount(managed) + 1;
            if (max > buffer.Length)
            {
                allocated = (byte*)NativeMemory.Alloc((nuint)max);
                buffer = new(allocated, max);
            }
            buffer[FileNames.Write(managed, buffer)] = 0;
            bytes = buffer;
        }

        public readonly byte* ToUnmanaged() => (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(bytes));

        public readonly void Free() => NativeMemory.Free(allocated);
    }
}
