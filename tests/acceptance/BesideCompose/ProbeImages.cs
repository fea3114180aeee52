using System.Collections.Immutable;
using Orchestrator.Files.Archives;
using Orchestrator.Worker.Images;
using static Orchestrator.Tests.Support.TestImages;

namespace Orchestrator.Tests.Acceptance.BesideCompose;

/// <summary>The images of all cases: busybox with the programs of the folder <c>Probe</c>, and the same with <c>VOLUME /data</c>.</summary>
internal static class ProbeImages
{
    /// <param name="programs">The files of further programs.</param>
    internal static async Task LoadAsync(IReadOnlyList<CommandRunner> clients, params string[] programs)
    {
        var plain = new ImageConfig { Cmd = ["serve"], Env = ["PATH=/bin", "BAKED=image"] };
        var withVolume = plain with { Volumes = ImmutableSortedDictionary<string, EmptyJsonObject>.Empty.Add("/data", new()) };
        using var folder = new ScratchFolder();
        foreach (var (name, config) in new[] { ("probe", plain), ("probe-volume", withVolume) })
        {
            File.WriteAllBytes(folder.At(name), Archive($"localhost:1/{name}:latest", config, BusyboxLayer, BuildLayer(programs)));
            await Task.WhenAll(clients.Select(client => client.RunAsync($"load --input {folder.At(name)}")));
        }
    }

    private static (TarEntry Entry, byte[] Content)[] BuildLayer(string[] programs) =>
    [
        Folder("bin"),
        .. Directory.EnumerateFiles($"{Section.Folder}/Probe").Concat(programs)
            .Select(file => TextFile($"bin/{Path.GetFileName(file)}", File.ReadAllText(file), "755")),
        Folder("etc"),
        TextFile("etc/passwd", "root:x:0:0::/root:/bin/sh\napp:x:1000:1000::/home/app:/bin/sh\n"),
        TextFile("etc/group", "root:x:0:\nvideo:x:44:\nstaff:x:50:app\napp:x:1000:\n"),
        Folder("run"), Folder("var"), Symlink("var/run", "/run"),
        Folder("www"), TextFile("www/index.html", "hello\n"),
        Folder("www/cgi-bin"), TextFile("www/cgi-bin/from", "#!/bin/sh\necho; echo $REMOTE_ADDR\n", "755"),
        Folder("app"), Folder("app/node_modules"), TextFile("app/node_modules/lib", "image\n"),
        OwnedBy(999, Folder("seed", "750")), OwnedBy(999, TextFile("seed/file", "image\n", "640")),
    ];

    private static (TarEntry, byte[]) OwnedBy(uint id, (TarEntry Entry, byte[] Content) file) =>
        (file.Entry with { Uid = id, Gid = id }, file.Content);
}
