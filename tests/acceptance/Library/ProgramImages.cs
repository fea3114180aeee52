namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>The images of real programs that <c>scripts/test/images/make</c> makes from Debian's packages, once for each clone.</summary>
internal static class ProgramImages
{
    /// <summary>Gives every host these images.</summary>
    /// <param name="images">Folders of <c>scripts/test/images</c>, each with the tag that the test uses.</param>
    internal static async Task LoadProgramsAsync(this LabCluster lab, params string[] images)
    {
        var archives = await new CommandRunner([Checkout.At("scripts/test/images/make"), .. images]).LinesAsync("");
        await new CommandRunner([.. lab.Command("load", archives)]).RunAsync("");
    }
}
