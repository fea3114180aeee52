using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Volumes.Plan;

namespace Orchestrator.Worker.Volumes;

/// <summary>Mounts the devices of volumes, and copies image content into them.</summary>
internal static class VolumeDevice
{
    private const string CopyPrefix = ".orch-copy-";

    /// <summary>Whether it is the name of a temporary folder of <see cref="Fill"/>.</summary>
    internal static bool IsUnfinishedCopy(string name) => name.StartsWith(CopyPrefix, StringComparison.Ordinal);

    /// <param name="data">The volume's directory.</param>
    internal static void Mount(DeviceMountPlan device, string data)
    {
        if (device.ServerName is { } server && !AddressText.TryRead(server, out _))
            device = device.WithServer(Resolve(server));
        if (device.BindAttributes == 0)
        {
            Mounts.Mount(device.Source, data, device.Type, device.Flags, device.Data);
            return;
        }

        using var tree = MountTree.Copy(device.Source, device.IsRecursive);
        MountTree.SetAttributes(tree, device.BindAttributes, 0, recursive: true, device.Source);
        MountTree.Attach(tree, data);
    }

    /// <summary>Unmounts everything at and below the path.</summary>
    internal static void Unmount(string path)
    {
        foreach (var point in Mounts.Below(path))
            Mounts.Unmount(point);
    }

    /// <summary>
    /// Fills an empty device with all that <paramref name="fill"/> creates. The copy goes to a temporary folder and is then moved.
    /// So a failed copy deletes no file that another host or program wrote meanwhile. If the user has set the device's owner, the
    /// device keeps its owner and mode: it is often a host directory that other programs use too.
    /// </summary>
    internal static void Fill(string data, Func<string, bool> fill)
    {
        var copy = Directory.CreateDirectory(Path.Combine(data, $"{CopyPrefix}{Guid.NewGuid():N}")).FullName;
        try
        {
            if (!fill(copy))
                return;
            var status = FileOps.Status(copy);
            VolumeFolder.MoveMissing(copy, data);
            if (FileOps.Status(data) is { Uid: 0, Gid: 0 } && status is { } image)
                VolumeFolder.CopyAttributes(copy, image, data);
        }
        finally
        {
            FileTree.Delete(copy);
        }
    }

    private static string Resolve(string server)
    {
        if (AddressText.IsNumber(server))
            throw new IOException($"the server '{server}' is neither an address nor a name");
        try
        {
            return Dns.GetHostAddresses(server) is [var first, ..]
                ? first.ToString()
                : throw new IOException($"the server '{server}' has no address");
        }
        catch (SocketException e)
        {
            throw new IOException($"the server '{server}' cannot be found: {e.Message}", e);
        }
    }
}
