using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Files;

/// <summary>Reads Dockerfiles and ignore files, in the client and in the engine alike.</summary>
public static class BuildFile
{
    /// <param name="name">The file's name in messages.</param>
    /// <exception cref="ImageException">The file is too long, or is not text.</exception>
    public static string Read(string path, string name)
    {
        using var file = File.OpenRead(path);
        return Read(file, name);
    }

    /// <inheritdoc cref="Read(string, string)"/>
    public static string Read(Stream source, string name)
    {
        var bytes = InputFile.ReadUpTo(source, InputFile.MaxBytes + 1);
        try
        {
            return bytes.Length <= InputFile.MaxBytes
                ? InputFile.Text(bytes, name)
                : throw ImageException.Invalid(InputFile.TooLong(name, InputFile.MaxBytes));
        }
        catch (IOException e)
        {
            throw ImageException.Invalid(e.Message, e);
        }
    }
}
