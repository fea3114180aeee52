using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Tests.Bench.Registries;

/// <summary>An image of this machine's files below /usr, which have the sizes of real images' files and compress like them.</summary>
internal static class SampleImage
{
    internal const int Layers = 8;

    /// <summary>Writes an archive for <c>docker load</c>, and returns the number of files.</summary>
    internal static int Write(string path, string name, long bytes)
    {
        var everywhere = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        var all = new DirectoryInfo("/usr").EnumerateFiles("*", everywhere).Where(f => f.Length < bytes / Layers)
            .OrderBy(f => BitConverter.ToInt64(SHA256.HashData(Encoding.UTF8.GetBytes(f.FullName)))).ToArray(); // the same sample each time
        using var archive = new TarWriter(File.Open(path, FileMode.CreateNew, FileAccess.Write, FileShare.Read));
        var (taken, size, digests) = (0, 0L, new List<string>());
        while (digests.Count < Layers)
        {
            var first = taken;
            while (size < bytes * (digests.Count + 1) / Layers)
                size += all[taken++ % all.Length].Length;
            var layer = Layer(Enumerable.Range(first, taken - first).Select(i => all[i % all.Length]));
            digests.Add(Convert.ToHexStringLower(SHA256.HashData(layer)));
            Add(archive, digests[^1], layer);
        }

        string List(string prefix) => string.Join(',', digests.Select(d => $"\"{prefix}{d}\""));
        Add(archive, "config", Encoding.UTF8.GetBytes(
            $$"""{"rootfs":{"type":"layers","diff_ids":[{{List("sha256:")}}]},"architecture":"{{HostPlatform.Architecture}}","os":"linux"}"""));
        Add(archive, "manifest.json", Encoding.UTF8.GetBytes(
            $$"""[{"Config":"config","RepoTags":["{{name}}"],"Layers":[{{List("")}}]}]"""));
        return taken;
    }

    private static byte[] Layer(IEnumerable<FileInfo> files)
    {
        var layer = new MemoryStream();
        using (var tar = new TarWriter(layer))
        {
            foreach (var (i, file) in files.Index())
                Add(tar, $"{i / 10}/{i}", File.ReadAllBytes(file.FullName));
        }

        return layer.ToArray();
    }

    private static void Add(TarWriter tar, string name, byte[] content) =>
        tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(content) });
}
