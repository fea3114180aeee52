using System.Collections.Immutable;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Runtime.Launch;

/// <summary>Creates user namespaces. A multi-threaded process can neither create nor enter one, so a short-lived child does it.</summary>
public static class UserNamespace
{
    private const ulong NewUser = 0x10000000;

    /// <summary>A new user namespace with this mapping. It lasts as long as its descriptor, if nothing else uses it.</summary>
    public static SafeFileHandle Make(ImmutableArray<OciIdMapping> uids, ImmutableArray<OciIdMapping> gids)
    {
        var (reader, writer) = KernelFile.Pipe();
        using (writer)
        using (var files = new OpenFiles())
        {
            files.Own("reader", reader);
            files.Borrow("writer", writer);
            ImmutableArray<LaunchStep> steps =
            [
                new("close the pipe's writing end", SystemCall.close, SyscallArgument.File("writer")),
                new("wait for the mapping", SystemCall.read, SyscallArgument.File("reader"), SyscallArgument.Bytes([.. new byte[16]]), 1),
                new("end", SystemCall.exit_group, 0),
            ];
            using var program = new LaunchProgram(steps, files.Numbers);
            var child = program.Fork(NewUser);
            using (child.PidFd)
            {
                try
                {
                    KernelFile.Write($"/proc/{child.Pid}/gid_map", IdMap.Text(gids));
                    KernelFile.Write($"/proc/{child.Pid}/uid_map", IdMap.Text(uids));
                    return KernelFile.Open($"/proc/{child.Pid}/ns/user", KernelFile.ReadOnly);
                }
                finally
                {
                    PidFd.Signal(child.PidFd, 9);
                    PidFd.Wait(child.PidFd);
                }
            }
        }
    }
}
