using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Consoles;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.State;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Containers;

/// <summary>Creates the pipes or the terminal of an exec.</summary>
internal static class ExecStdio
{
    /// <summary>
    /// Creates pipes, or a terminal in the container. Adds the program's ends to <paramref name="files"/> and returns the caller's.
    /// </summary>
    internal static StdioFiles Make(ExecLaunch launch, Container container, OpenFiles files, SafeFileHandle nothing)
    {
        if (launch.Process.Terminal)
            return MakeTerminal(launch, container, files);
        SafeFileHandle? input = null, output = null, error = null;
        try
        {
            input = Pipe(launch.Stdin, FifoNames.Stdin, programReads: true);
            output = Pipe(launch.Stdout, FifoNames.Stdout, programReads: false);
            error = Pipe(launch.Stderr, FifoNames.Stderr, programReads: false);
            return new StdioFiles { Input = input, Output = output, Error = error };
        }
        catch
        {
            input?.Dispose();
            output?.Dispose();
            error?.Dispose();
            throw;
        }

        SafeFileHandle? Pipe(bool wanted, string name, bool programReads)
        {
            if (!wanted)
            {
                files.Borrow(name, nothing);
                return null;
            }
            var (reader, writer) = KernelFile.Pipe();
            var (theirs, ours) = programReads ? (reader, writer) : (writer, reader);
            files.Own(name, theirs);
            Fifo.SetNonBlocking(ours, programReads ? KernelFile.WriteOnly : KernelFile.ReadOnly);
            var (uid, gid) = OnHost(launch, container);
            if (uid != 0 || gid != 0)
                Fifo.ChangeOwner(theirs, uid, gid);
            return ours;
        }
    }

    private static (uint Uid, uint Gid) OnHost(ExecLaunch launch, Container container) => (
        IdMap.ToHost(container.Settings.UserIds, launch.Process.User.Uid, "user"),
        IdMap.ToHost(container.Settings.GroupIds, launch.Process.User.Gid, "group"));

    private static StdioFiles MakeTerminal(ExecLaunch launch, Container container, OpenFiles files)
    {
        var master = Terminal.OpenMasterOf(container.Pid);
        try
        {
            var slave = Terminal.OpenSlave(master);
            files.Own(EnterPlan.Terminal, slave);
            if (OnHost(launch, container).Uid is not 0 and var uid)
                Fifo.ChangeOwner(slave, uid, uint.MaxValue); // the terminal keeps its group
            if (launch.Console is { } size)
                Terminal.Resize(master, size.Rows, size.Columns);
            return new StdioFiles { Master = master };
        }
        catch
        {
            master.Dispose();
            throw;
        }
    }
}
