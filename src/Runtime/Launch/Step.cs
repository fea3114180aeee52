using System.Collections.Immutable;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Launch;

/// <summary>Steps that several plans need.</summary>
public static class Step
{
    public static readonly ImmutableArray<LaunchStep> None = [];

    private const uint DirectoryMode = 0x1ed;
    private const uint RegularFile = 0x8000;
    private const int AtCwd = -100;
    private const int WriteOnlyCloseOnExec = 0x80001;

    public static LaunchStep Mount(string? source, string target, string? type, ulong flags, string? data = null) =>
        new($"mount {type ?? source ?? "flags"} on {target}", SystemCall.mount, source, target, type, (long)flags, data);

    /// <summary>Creates the directories of an absolute path, and keeps existing ones.</summary>
    public static IEnumerable<LaunchStep> MakeDirectories(string path)
    {
        for (var slash = path.IndexOf('/', 1); slash > 0; slash = path.IndexOf('/', slash + 1))
            yield return MakeDirectory(path[..slash]);
        if (path.Length > 1)
            yield return MakeDirectory(path);
    }

    /// <summary>Creates an empty file as a mount point, and the directories above it.</summary>
    public static IEnumerable<LaunchStep> MakeFile(string path) =>
        MakeDirectories(Path.GetDirectoryName(path)!)
            .Append(new LaunchStep($"create {path}", SystemCall.mknodat, AtCwd, path, (long)(RegularFile | DirectoryMode), 0)
            {
                Tolerate = [Errno.EEXIST],
            });

    /// <summary>Makes a descriptor refer to a file that the launching process opened under the name, as dup2(2) does.</summary>
    public static LaunchStep Duplicate(string name, string file, int number) =>
        new(name, SystemCall.dup3, SyscallArgument.File(file), number, 0)
        {
            Tolerate = [Errno.EINVAL], // the file already has this number
        };

    /// <summary>Writes text into a kernel file.</summary>
    public static IEnumerable<LaunchStep> Write(string file, string text) =>
    [
        new($"open {file}", SystemCall.openat, AtCwd, file, WriteOnlyCloseOnExec, 0) { Keep = file },
        new($"write '{text}' to {file}", SystemCall.write, SyscallArgument.Result(file), text, System.Text.Encoding.UTF8.GetByteCount(text)),
        new($"close {file}", SystemCall.close, SyscallArgument.Result(file)),
    ];

    private static LaunchStep MakeDirectory(string path) =>
        new($"mkdir {path}", SystemCall.mkdirat, AtCwd, path, (long)DirectoryMode) { Tolerate = [Errno.EEXIST] };
}
