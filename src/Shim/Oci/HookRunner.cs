using System.Collections;
using System.Collections.Immutable;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Oci;

/// <summary>The namespaces and working directory of a hook.</summary>
/// <param name="Process">The container's first process; null: the hook runs on the host.</param>
/// <param name="Namespaces">The namespaces of the process that the hook enters.</param>
/// <param name="Folder">The hook's working directory, as the container's process sees it.</param>
internal sealed record HookTarget(SafeFileHandle? Process, ulong Namespaces, string Folder)
{
    /// <summary>The hook is created in the host's pid namespace, and so takes no number in the container's.</summary>
    internal bool KeepsHostPids { get; init; }

    /// <summary>All namespaces of the container but the one for processes, which a process enters only when it is created.</summary>
    internal static HookTarget In(SafeFileHandle process, OciSpec spec, string folder) => new(
        process, spec.Linux.Namespaces.Where(ns => ns.Type != "pid").Aggregate(0UL, (flags, ns) => flags | NamespacePlan.Flags[ns.Type]),
        folder);
}

/// <summary>Runs the programs of config.json's <c>hooks</c>, one after another.</summary>
internal static class HookRunner
{
    private const string Temporary = "/tmp";
    private const int MaxOutputBytes = 4096;

    /// <summary>Runs hooks on the host.</summary>
    /// <exception cref="RuntimeException">A hook failed. Those after it did not run.</exception>
    internal static void OnHost(string name, ImmutableArray<OciHook> hooks, ContainerState state)
    {
        foreach (var hook in hooks)
            Run(name, hook, state, new HookTarget(null, 0, state.Bundle));
    }

    /// <summary>Runs hooks in a container.</summary>
    /// <exception cref="RuntimeException">A hook failed. Those after it did not run.</exception>
    internal static void InContainer(string name, ImmutableArray<OciHook> hooks, ContainerState state, HookTarget target)
    {
        foreach (var hook in hooks)
            Run(name, hook, state, target);
    }

    private static void Run(string name, OciHook hook, ContainerState state, HookTarget target) => Run(name, hook, state, (files, _, _) =>
    {
        if (target.Process is { } container)
            files.Borrow(OciHookPlan.Container, container);
        using var program = new LaunchProgram(OciHookPlan.For(hook, target.Namespaces, target.Folder, OwnEnvironment()), files.Numbers);
        return program.Run(0, cgroup: null, target.KeepsHostPids ? null : target.Process);
    });

    /// <param name="start">Starts the hook's process. It gets the descriptors of the launch, the hook's input and its output.</param>
    /// <exception cref="RuntimeException">The hook failed.</exception>
    internal static void Run(
        string name, OciHook hook, ContainerState state, Func<OpenFiles, SafeFileHandle, SafeFileHandle, LaunchedProcess> start)
    {
        using var files = new OpenFiles();
        // Files, not pipes: no end has to be read or written while the hook runs.
        var (input, output) = (UnnamedFile.Create(Temporary), UnnamedFile.Create(Temporary));
        files.Own(OciHookPlan.Input, input);
        files.Own(OciHookPlan.Output, output);
        RandomAccess.Write(input, SavedJson.ContainerState.Write(state), 0);
        LaunchedProcess process;
        try
        {
            process = start(files, input, output);
        }
        catch (Exception error) when (error is LaunchFailedException or LinuxException)
        {
            throw new RuntimeException($"the {name} hook {hook.Path} could not be run: {error.Message}", error);
        }
        using (process.PidFd)
        {
            if (!PidFd.WaitForExit(process.PidFd, hook.Timeout is { } seconds ? TimeSpan.FromSeconds(seconds) : null))
            {
                PidFd.Signal(process.PidFd, 9);
                PidFd.Wait(process.PidFd);
                throw new RuntimeException($"the {name} hook {hook.Path} did not end within {hook.Timeout} s and was killed{ReadOutput(output)}");
            }
            var status = PidFd.Wait(process.PidFd);
            if (status.ExitCode != 0)
                throw new RuntimeException($"the {name} hook {hook.Path} ended with {status.ExitCode}{ReadOutput(output)}");
        }
    }

    private static string ReadOutput(SafeFileHandle output)
    {
        var text = new byte[Math.Min(RandomAccess.GetLength(output), MaxOutputBytes)];
        var length = RandomAccess.Read(output, text, 0);
        return length == 0 ? "" : $": {Encoding.UTF8.GetString(text, 0, length).Trim()}";
    }

    internal static ImmutableArray<string> OwnEnvironment() =>
        [.. Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(v => $"{v.Key}={v.Value}")];
}
