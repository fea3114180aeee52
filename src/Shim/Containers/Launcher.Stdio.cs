using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.State;
using Orchestrator.Shim.Consoles;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Containers;

/// <summary>A container's stdin, stdout and stderr: FIFOs, or a terminal.</summary>
internal sealed partial class Launcher
{
    /// <summary>
    /// Creates them. Adds the container's ends to <paramref name="files"/>, and the steps to undo everything to <paramref name="undo"/>.
    /// </summary>
    private (ContainerOutput Output, ContainerInput? Input) OpenStdio(
        LaunchRequest request, LaunchPlan plan, OpenFiles files, Action<Exception> logFailed, Stack<Action> undo)
    {
        var own = OwnFolder(request);
        var user = OnHost(request.Spec);
        if (plan.Terminal is { } terminal)
        {
            var master = OpenTerminal(request, terminal, user, files);
            undo.Push(master.Dispose);
            var writer = Fifo.Duplicate(master);
            undo.Push(writer.Dispose);
            return (new ContainerOutput(request.Log, new(master, null), new OutputSpool(own, SpoolSource.Terminal), time, logFailed),
                new ContainerInput(writer, once: false));
        }
        SafeFileHandle? input = null;
        if (request.OpenStdin)
        {
            input = OpenInput(own, user, files);
            undo.Push(input.Dispose);
        }
        else
        {
            files.Borrow(FifoNames.Stdin, nothing);
        }
        var output = new ContainerOutput(
            request.Log, new(OpenFifo(own, FifoNames.Stdout, user, files), OpenFifo(own, FifoNames.Stderr, user, files)),
            new OutputSpool(own, SpoolSource.Fifos), time, logFailed);
        return (output, input is null ? null : new ContainerInput(input, request.StdinOnce));
    }

    /// <summary>
    /// Creates the stdin FIFO and returns its writing end. The container's end is read-only, so that the container reads an end of file
    /// when no other process can write any more.
    /// </summary>
    private static SafeFileHandle OpenInput(string own, OciUser user, OpenFiles files)
    {
        var path = $"{own}/{FifoNames.Stdin}";
        Fifo.Make(path);
        // A non-blocking writer can only be opened if there is a reader, and a blocking reader would wait for a writer.
        using var first = KernelFile.Open(path, KernelFile.ReadOnly | KernelFile.NonBlocking);
        var writer = KernelFile.Open(path, KernelFile.WriteOnly | KernelFile.NonBlocking);
        files.Own(FifoNames.Stdin, KernelFile.Open(path, KernelFile.ReadOnly));
        if (user.Uid != 0 || user.Gid != 0)
            Fifo.ChangeOwner(writer, user.Uid, user.Gid);
        return writer;
    }

    /// <summary>Creates the container's devpts and its first terminal.</summary>
    internal static SafeFileHandle OpenTerminal(LaunchRequest request, TerminalMount mount, OciUser user, OpenFiles files)
    {
        var groups = request.Spec.Linux.GidMappings;
        var devpts = MountTree.New("devpts", mount.Options.Select(o =>
            o.Key == "gid" && uint.TryParse(o.Value, out var gid)
                ? KeyValuePair.Create("gid", $"{IdMap.ToHost(groups, gid, "group")}")
                : o));
        files.Own(LaunchPlan.Devpts, devpts);
        if (mount.Attributes != 0)
            MountTree.SetAttributes(devpts, mount.Attributes, 0, recursive: false, "/dev/pts");
        var master = Terminal.OpenMaster(devpts);
        try
        {
            var slave = Terminal.OpenSlave(master);
            files.Own(EnterPlan.Terminal, slave);
            if (user.Uid != 0)
                Fifo.ChangeOwner(slave, user.Uid, uint.MaxValue); // the terminal keeps its group
            if (request.Console is { } size)
                Terminal.Resize(master, size.Rows, size.Columns);
            return master;
        }
        catch
        {
            master.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Restores a container's process settings from its launch record. The default filter is not in the record, because it only depends on
    /// the container's capabilities.
    /// </summary>
    internal ProcessSettings SettingsOf(LaunchRecord launchRecord) =>
        launchRecord.DefaultFilterFor is { IsDefault: false } capabilities
            ? launchRecord.Settings with { Filter = DefaultFilter(capabilities) }
        : launchRecord.Settings.Filter is { } own ? launchRecord.Settings with { Filter = Shared(own) } : launchRecord.Settings;
}
