using System.Diagnostics;
using System.Text.Json;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shim.Oci;

namespace Orchestrator.Tests.Integration.Runtime;

/// <summary>A busybox bundle and a state folder of its own for <c>orch runtime</c>; disposing removes every container.</summary>
internal sealed class BundleHost : IAsyncDisposable
{
    private static int counter;

    private readonly ScratchFolder folder = new();
    private readonly string group = $"/orch-test-{Environment.ProcessId}-oci-{Interlocked.Increment(ref counter)}";

    internal BundleHost()
    {
        foreach (var directory in (string[])["bin", "proc", "sys", "dev", "tmp"])
            Directory.CreateDirectory(folder.At($"rootfs/{directory}"));
        // Not written by this process: another test's child would inherit the descriptor, and the file would be busy.
        using var copy = Process.Start("cp", [RuntimeHost.Busybox, folder.At("rootfs/bin/busybox")]);
        copy.WaitForExit();
        Assert.Equal(0, copy.ExitCode);
        foreach (var name in (string[])["sh", "echo", "cat", "sleep", "id", "hostname", "touch", "ls", "true", "tty", "grep"])
            File.CreateSymbolicLink(folder.At($"rootfs/bin/{name}"), "busybox");
    }

    internal string Path => folder.Path;

    /// <summary>runc's default config with a program that needs no terminal.</summary>
    internal OciSpec Spec(params string[] arguments) => SpecFile.Example with
    {
        Root = new OciRoot { Path = "rootfs" },
        Process = SpecFile.Example.Process with { Terminal = false, Args = [.. arguments], Env = ["PATH=/bin"] },
        Linux = SpecFile.Example.Linux with { CgroupsPath = $"{group}/c" },
    };

    internal void Write(OciSpec spec) =>
        File.WriteAllText(folder.At("config.json"), OciJson.OciSpec.WriteText(spec));

    internal Task<ShellResult> OrchAsync(params string[] words) =>
        Shell.RunAsync(OrchBinary.Path, ["runtime", "--root", folder.At("state"), .. words]);

    /// <summary>Creates the container <c>c</c>. Its output goes to a file, because it outlives the command.</summary>
    internal Task<ShellResult> CreateAsync(OciSpec spec)
    {
        Write(spec);
        return Shell.RunAsync("/bin/sh", ["-c", "exec \"$@\" </dev/null >>\"$0\" 2>\"$0.err\"", folder.At("output"), OrchBinary.Path,
            "runtime", "--root", folder.At("state"),
            "--log", folder.At("log"), "--log-format", "json", "create", "--bundle", Path, "--pid-file", folder.At("pid"), "c"]);
    }

    internal string Read(string file) => File.Exists(folder.At(file)) ? File.ReadAllText(folder.At(file)) : "";

    internal async Task<string> StatusAsync()
    {
        using var state = JsonDocument.Parse((await OrchAsync("state", "c")).Succeeded().Output);
        return state.RootElement.GetProperty("status").GetString()!;
    }

    internal Task<string> EventuallyAsync(string status) =>
        Shell.EventuallyAsync($"the status {status}", StatusAsync, s => s == status);

    public async ValueTask DisposeAsync()
    {
        await OrchAsync("delete", "--force", "c");
        foreach (var hierarchy in Directory.EnumerateDirectories("/sys/fs/cgroup").Prepend("/sys/fs/cgroup"))
        {
            if (Directory.Exists(hierarchy + group))
                Directory.Delete(hierarchy + group);
        }
        folder.Dispose();
    }
}
