class Orch < Formula
  desc "Client for clusters that run stacks of containers"
  homepage "@URL@"
  version "@VERSION@"
  license "Apache-2.0"

@DOWNLOADS@

  def install
    bin.install Dir["orch-client-*"].first => "orch"
    chmod 0755, bin/"orch"
    generate_completions_from_executable(bin/"orch", "completion")
  end

  test do
    assert_match version.to_s, shell_output("#{bin}/orch --version")
  end
end
