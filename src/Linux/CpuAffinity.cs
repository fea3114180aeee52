using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Orchestrator.Linux;

/// <summary>
/// Sets the CPUs on which the calling thread may run (sched_setaffinity(2)). Children that it forks inherit the setting.
/// A launch keeps its child on the CPU of the blocked parent: on another CPU it could wait a scheduler tick for a busy thread.
/// </summary>
public static unsafe partial class CpuAffinity
{
    /// <summary>The size of a mask in bytes: 1024 CPUs, as in the C library.</summary>
    public const int MaskSize = 128;

    private const int OnlineName = 84; // _SC_NPROCESSORS_ONLN

    /// <summary>The number of CPUs at the first use. Each call would read a file again.</summary>
    private static readonly Lazy<nint> Online = new(() => sysconf(OnlineName));

    /// <summary>
    /// Keeps the calling thread on its current CPU. False: nothing was changed, because the former setting is not known.
    /// </summary>
    /// <param name="before">Receives the former setting, to be restored with <see cref="Restore"/>.</param>
    public static bool TryPin(byte* before)
    {
        var here = sched_getcpu();
        if (here is < 0 or >= MaskSize * 8 || sched_getaffinity(0, MaskSize, before) != 0)
            return false;
        var only = stackalloc byte[MaskSize];
        new Span<byte>(only, MaskSize).Clear();
        only[here / 8] = (byte)(1 << (here % 8));
        var all = new Span<byte>(before, MaskSize);
        var count = 0;
        for (var at = 0; at < MaskSize; at += sizeof(ulong))
            count += BitOperations.PopCount(BinaryPrimitives.ReadUInt64LittleEndian(all[at..]));
        // A list of today's CPUs would exclude those that are switched on later.
        if (count >= Online.Value)
            all.Fill(0xff);
        return sched_setaffinity(0, MaskSize, only) == 0;
    }

    /// <summary>
    /// Restores the calling thread's former setting. This fails only if none of those CPUs exists any more, and then the kernel has
    /// chosen others.
    /// </summary>
    public static void Restore(byte* before) => _ = sched_setaffinity(0, MaskSize, before);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int sched_getcpu();

    [LibraryImport("libc", SetLastError = true)]
    private static partial int sched_getaffinity(int thread, nint size, byte* mask);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int sched_setaffinity(int thread, nint size, byte* mask);

    [LibraryImport("libc")]
    private static partial nint sysconf(int name);
}
