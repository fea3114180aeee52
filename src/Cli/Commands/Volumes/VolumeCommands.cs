using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Backups;
using Orchestrator.Cli.Commands.Inspection;
using Orchestrator.Cli.Commands.Moves;
using Orchestrator.Cli.Commands.Standbys;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary><c>orch volume …</c></summary>
internal static class VolumeCommands
{
    internal static Command Create(Shell shell) => Flags.Group(
        "volume", "Back up, restore, move and list volumes", Add(shell), InspectCommand.For(shell, "volume", "volumes"), List(shell),
        Prune(shell), VolumeRemoveCommand.Create(shell),
        ClusterVolumeCommands.Update(shell), ClusterVolumeCommands.Release(shell),
        VolumeMoveCommand.Create(shell), VolumePromoteCommand.Create(shell), VolumeAbandonCommand.Create(shell),
        VolumeBackupCommand.Create(shell), VolumeSnapshotsCommand.Create(shell), VolumeRestoreCommand.Create(shell),
        VolumeVerifyCommand.Create(shell), VolumeCatCommand.Create(shell), VolumeCopyCommand.Create(shell));

    private static Listing<Volume> Listing() => new(
        [
            new("Driver", "DRIVER", v => v.Driver),
            new("Name", "VOLUME NAME", v => v.Name),
            new("Scope", "SCOPE", v => v.Scope),
            new("Mountpoint", "MOUNTPOINT", v => v.Mountpoint),
            new("Labels", "LABELS", v => CellFormat.Labels(v.Labels)),
            new("Links", "LINKS", _ => "N/A"),
            new("Size", "SIZE", _ => "N/A"),
            new("Availability", "AVAILABILITY", ClusterVolumeCommands.Availability),
            new("Group", "GROUP", ClusterVolumeCommands.Group),
            new("Status", "STATUS", ClusterVolumeCommands.Status),
        ],
        ["Driver", "Name"]);

    private static Command List(Shell shell)
    {
        var (filter, format, quiet) = (Flags.Filter(), Flags.Format(), Flags.Quiet("Only display volume names"));
        var cluster = Flags.Switch("--cluster", "Display only cluster volumes, and use cluster volume list formatting");
        var owned = Flags.Switch("--owned", "List the volumes that belong to replicas, on all nodes (on a manager)");
        var all = Flags.Switch("--all", "List the volumes and copies of all nodes, with their sizes (on a manager)", "-a");
        return new Command("ls", "List volumes").Also("list")
            .WithAction(shell, [filter, format, quiet, all, owned, cluster], async (call, stop) =>
        {
            var filters = Flags.Filters(call.Get(filter));
            if (call.Get(all) && (call.Get(owned) || call.Get(cluster)))
                throw new CommandException("conflicting options: --all cannot be used with --owned or --cluster");
            if (call.Get(all))
                return await OwnedVolumeList.RunAllAsync(call, filters, call.FormatOf(null, format, quiet, brief: "{{.Name}}"), stop);
            if (call.Get(owned))
                return await OwnedVolumeList.RunAsync(call, filters, call.FormatOf(null, format, quiet, brief: "{{.Name}}"), stop);
            var reply = await call.Client.GetAsync<VolumeListReply>(
                EngineClient.Query("/volumes", ("filters", EngineClient.Filters(filters))), stop);
            var listed = reply.Volumes.Where(v => v.ClusterVolume is not null || !call.Get(cluster));
            Volume[] volumes = [.. listed.OrderBy(v => v.Name, StringComparer.Ordinal)];
            var chosen = call.FormatOf("volumesFormat", format, quiet, brief: "{{.Name}}");
            if (call.Get(cluster) && chosen is null or "" or "table")
                chosen = ClusterVolumeCommands.TableFormat;
            if (chosen is not (null or "" or "table") || !await OwnedVolumeList.TryWriteTableAsync(call, volumes, filters, stop))
                await call.WriteAsync(Listing(), volumes, chosen);
            return 0;
        });
    }

    private static Command Add(Shell shell)
    {
        var driver = Flags.Text("--driver", "Specify volume driver name (default local)", "string", "-d");
        var label = Flags.List("--label", "Set metadata for a volume", "list");
        var option = Flags.List("--opt", "Set driver specific options (type, device and o, as in mount(8))", "map", "-o");
        var cluster = new ClusterVolumeFlags();
        var old = Flags.Text("--name", "Specify volume name");
        old.Hidden = true;
        var name = new Argument<string?>("VOLUME") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("create", "Create a volume")
            .WithAction(shell, [driver, label, option, .. cluster.All, old, name], async (call, stop) =>
        {
            if (call.Get(old) is { Length: > 0 } && call.Get(name) is { Length: > 0 })
                throw new CommandException("conflicting options: cannot specify a volume-name through both --name and as a positional arg");
            var request = new VolumeCreateRequest
            {
                Name = call.Get(name) ?? call.Get(old) ?? "",
                Driver = call.Get(driver) ?? "local",
                DriverOpts = FlagValues.Pairs(new Dictionary<string, string>(), call.Get(option)),
                Labels = FlagValues.Pairs(new Dictionary<string, string>(), call.Get(label)),
                ClusterVolumeSpec = cluster.Read(call),
            };
            var made = await call.Client.SendAsync<VolumeCreateRequest, Volume>(HttpMethod.Post, "/volumes/create", request, stop);
            await call.Shell.Out.WriteLineAsync(made.Name);
            if (made.ClusterVolume?.Error is { } error)
                await call.WarnAsync([$"WARNING: {error}. The leader retries until the volume is removed."]);
            return 0;
        });
    }

    private static Command Prune(Shell shell)
    {
        var all = Flags.Switch("--all", "Remove all unused volumes, not just anonymous ones", "-a");
        var (filter, force) = (Flags.List("--filter", "Provide filter values (e.g. \"label=<key>=<value>\")", "filter"),
            Flags.Switch("--force", "Do not prompt for confirmation", "-f"));
        var diverged = Flags.Text("--diverged", "Remove the diverged copies of this stack on all nodes instead (on a manager)", "STACK");
        return new Command("prune", "Remove unused local volumes").WithAction(shell, [all, diverged, filter, force], async (call, stop) =>
        {
            var filters = Flags.Filters(call.Get(filter));
            if (call.Get(diverged) is { } owner)
            {
                return call.Get(all) || filters.Count > 0
                    ? throw new CommandException("conflicting options: --diverged cannot be used with --all or --filter")
                    : await DivergedCopyPruning.RunAsync(call, owner, call.Get(force), stop);
            }

            var what = call.Get(all) ? "all local volumes" : "anonymous local volumes";
            if (!call.Get(force)
                && !await Confirmation.ConfirmAsync(call, $"WARNING! This will remove {what} not used by at least one container.", stop))
                return 0;
            if (call.Get(all))
                filters["all"] = ["true"];
            var pruned = await Pruning.VolumesAsync(call, filters, stop);
            await pruned.WriteAsync(call);
            await Pruning.PrintSpaceAsync(call, pruned.Bytes);
            return 0;
        });
    }
}
