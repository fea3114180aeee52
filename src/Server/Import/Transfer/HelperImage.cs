using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Output;
using Orchestrator.Daemon.Offline;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Server.Lab;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Server.Import.Transfer;

/// <summary>
/// The image and the settings of an import's temporary containers. The image is this program with the libraries that it has loaded, so no
/// registry is needed, and both ends of a copy have the same version.
/// </summary>
/// <param name="import">The import's id, by which its temporary objects are found after a crash.</param>
internal sealed class HelperImage(string import)
{
    internal const string Repository = "orch-import", Label = "orch.import.helper", Variable = "ORCH_IMPORT_HELPER";

    private const string Program = "/orch", Libraries = "/helper";

    private readonly Lazy<byte[]> archive = new(Compose);

    internal static string Machine => HostPlatform.Machine;

    internal string Filter => $"{Label}={import}";

    internal string Name => $"{Repository}:{import}";

    internal IReadOnlyDictionary<string, string> Labels => new Dictionary<string, string>(StringComparer.Ordinal) { [Label] = import };

    /// <summary>The folder of the .NET installation for a build that is not native; null for a release.</summary>
    private static string? Runtime => File.Exists(Path.Combine(AppContext.BaseDirectory, "orch.dll"))
        ? Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."))
        : null;

    /// <summary>
    /// A build that is not native has its files mounted, so it imports only between hosts that share this machine's files.
    /// </summary>
    private static string[] Mounted => Runtime is null ? [] : [Runtime, AppContext.BaseDirectory];

    internal static IReadOnlyList<string> Command(HelperOperation operation, string folder) =>
        [.. Runtime is null ? [Program] : LabProgram.Self(), "swarm", ImportHelperCommand.Name, operation.ToString(), folder];

    /// <summary>CAP_SYS_ADMIN reads and writes the attributes <c>trusted.*</c>.</summary>
    internal static ContainerSpec Container(string image, IReadOnlyList<Mount> volumes) => new()
    {
        Image = image,
        Command = Command(HelperOperation.Wait, "/"),
        Env = [$"{Variable}=1", $"LD_LIBRARY_PATH={Libraries}", .. Runtime is null ? (string[])[] : [$"DOTNET_ROOT={Runtime}"]],
        Mounts = [.. volumes, .. Mounted.Select(folder => new Mount { Type = "bind", Source = folder, Target = folder, ReadOnly = true })],
        CapabilityAdd = volumes.Count > 0 ? ["CAP_SYS_ADMIN"] : [],
        StopGracePeriod = TimeSpan.FromSeconds(1),
    };

    /// <summary>
    /// A service whose tasks run once. Its name is new each time, because a removed service keeps its name until its tasks end.
    /// </summary>
    internal ServiceSpec Service(string purpose, ContainerSpec container, ServiceMode mode, IReadOnlyList<string> constraints) => new()
    {
        Name = $"{Repository}-{purpose}-{RandomNumberGenerator.GetHexString(6, lowercase: true)}",
        Labels = Labels,
        Mode = mode,
        TaskTemplate = new()
        {
            ContainerSpec = container,
            RestartPolicy = new() { Condition = RestartCondition.None },
            Placement = new() { Constraints = constraints },
        },
    };

    /// <summary>Returns the image's id. For an id, Docker asks no registry.</summary>
    internal async Task<string> LoadAsync(EngineClient client, CancellationToken stop)
    {
        if (await client.FindAsync<ImageInspect>($"/images/{Name}/json", stop) is { } present)
            return present.Id;
        using var body = new ByteArrayContent(archive.Value);
        body.Headers.ContentType = new("application/x-tar");
        var path = $"/images/create?fromSrc=-&repo={Repository}&tag={import}";
        using (var response = await client.OpenAsync(HttpMethod.Post, path, body, stop))
            await ProgressStream.WriteAsync(response, TerminalWriter.Discard, stop);
        return (await client.GetAsync<ImageInspect>($"/images/{Name}/json", stop)).Id;
    }

    private static byte[] Compose()
    {
        _ = SHA256.HashData([]); // loads OpenSSL, which a replica's key needs
        using var self = Process.GetCurrentProcess();
        var libraries = self.Modules.Cast<ProcessModule>().Select(module => module.FileName)
            .Where(path => path != Environment.ProcessPath && File.Exists(path)
                && !Mounted.Any(folder => path.StartsWith(folder, StringComparison.Ordinal)))
            .DistinctBy(Path.GetFileName).ToList();
        using var bytes = new MemoryStream();
        var tar = new TarComposer(bytes);
        var loader = ByArchitecture.Choose("/lib64/ld-linux-x86-64.so.2", "/lib/ld-linux-aarch64.so.1");
        foreach (var folder in (string[])[Libraries, Path.GetDirectoryName(loader)!, "/tmp"])
            tar.Write(new() { Name = folder[1..] + "/", Kind = TarKind.Directory, Mode = 0x1ed });
        Add(loader, loader);
        if (Runtime is null)
            Add("/proc/self/exe", Program);
        foreach (var library in libraries)
        {
            // A library is mapped by its file's name, and looked for by that of a link beside it.
            var name = Path.GetFileName(library);
            Add(library, $"{Libraries}/{name}");
            foreach (var link in new FileInfo(library).Directory!.EnumerateFiles().Where(file => file.LinkTarget == name))
                tar.Write(new() { Name = $"{Libraries[1..]}/{link.Name}", Kind = TarKind.Symlink, LinkName = name });
        }

        tar.Finish();
        return bytes.ToArray();

        void Add(string path, string name)
        {
            using var file = File.OpenRead(path);
            tar.Write(new() { Name = name[1..], Kind = TarKind.Regular, Mode = 0x1ed, Size = file.Length }, file);
        }
    }
}
