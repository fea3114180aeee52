using Orchestrator.Cli.Client;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Manifests;

/// <summary>Lists of manifests that are being prepared, one file each, until they are pushed.</summary>
internal sealed class ManifestDrafts(ClientConfig config)
{
    private string Folder => Path.Combine(config.Folder, "orch-manifests");

    internal ManifestList? Find(string name) =>
        File.Exists(PathOf(name)) ? ModelJson.Read<ManifestList>(InputFile.Read(PathOf(name))) : null;

    internal void Save(ManifestList list)
    {
        Directory.CreateDirectory(Folder);
        AtomicFile.Replace(PathOf(list.Name), ModelJson.Write(list));
    }

    internal void Remove(string name) => File.Delete(PathOf(name));

    private string PathOf(string name) => Path.Combine(Folder, Uri.EscapeDataString(name) + ".json");
}
