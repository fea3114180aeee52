using System.Security.Cryptography;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shared.Security;

/// <summary>
/// The files with the credentials: <c>node.pem</c> (certificate, intermediate certificates, key; 0600) and <c>ca.pem</c> (trusted roots).
/// Each is replaced by rename, and the roots are written first when they grow, so that the files match each other at whatever moment a
/// crash comes.
/// </summary>
/// <param name="folder"><c>swarm/certificates</c> below the data root.</param>
public sealed class NodeCredentialsFile(string folder)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode Everyone = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    public string Folder { get; } = folder;

    private string NodePath => Path.Combine(Folder, "node.pem");

    private string RootsPath => Path.Combine(Folder, "ca.pem");

    /// <summary>Reads the credentials; null when the files do not exist.</summary>
    /// <exception cref="CryptographicException">The files are damaged; the message names them.</exception>
    public NodeCredentials? Read()
    {
        if (!File.Exists(NodePath) || !File.Exists(RootsPath))
            return null;
        try
        {
            return NodeCredentials.Parse(File.ReadAllText(NodePath), File.ReadAllText(RootsPath));
        }
        catch (CryptographicException damaged)
        {
            throw new CryptographicException($"the node's certificate in {Folder} can't be used: {damaged.Message}", damaged);
        }
    }

    public void Write(NodeCredentials credentials)
    {
        PrivateFiles.CreateDirectory(Folder);

        // First write every root that the old or the new certificate needs: between the two renames the old certificate is still here.
        var former = File.Exists(RootsPath) ? File.ReadAllText(RootsPath) : "";
        Replace(RootsPath, former.Contains(credentials.RootsPem, StringComparison.Ordinal)
            ? former
            : credentials.RootsPem + former, Everyone);
        Replace(NodePath, credentials.SecretPem(), OwnerOnly);
        Replace(RootsPath, credentials.RootsPem, Everyone);
    }

    private static void Replace(string path, string text, UnixFileMode mode) =>
        AtomicFile.Replace(path, System.Text.Encoding.ASCII.GetBytes(text), mode);
}
