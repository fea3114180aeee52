using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// Mounts that only this process sees, in a mount namespace of their own. They last as long as this object, and disappear however the
/// process ends.
/// </summary>
public sealed partial class PrivateMounts : IDisposable
{
    private const int CloneNewNs = 0x20000;

    private readonly SafeFileHandle ns;

    private PrivateMounts(SafeFileHandle ns, SafeFileHandle root) => (this.ns, Root) = (ns, root);

    /// <summary>The directory that was opened in the new namespace.</summary>
    public SafeFileHandle Root { get; }

    /// <summary>Runs the function in a copy of our mount namespace. Its mounts are not visible outside.</summary>
    /// <param name="arrange">Mounts file systems and returns an open directory. It must not await: it runs on a thread of its own, which
    /// ends with it.</param>
    public static PrivateMounts Make(Func<SafeFileHandle> arrange) =>
        Run(() => new PrivateMounts(Namespaces.Open("/proc/thread-self/ns/mnt"), arrange()));

    /// <summary>As <see cref="Make"/>, but the namespace ends with the function.</summary>
    internal static T Run<T>(Func<T> work) where T : class
    {
        T? made = null;
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(() =>
        {
            try
            {
                if (unshare(CloneNewNs) == -1)
                    throw LinuxException.Last("unshare mount namespace");
                Mounts.Mount(null, "/", null, Mounts.RecursiveFlag | Mounts.PrivateFlag, null);
                made = work();
            }
            catch (Exception e)
            {
                failure = ExceptionDispatchInfo.Capture(e);
            }
        }) { Name = "private mounts", IsBackground = true };
        thread.Start();
        thread.Join();
        failure?.Throw();
        return made!;
    }

    public void Dispose()
    {
        Root.Dispose();
        ns.Dispose();
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int unshare(int flags);
}
